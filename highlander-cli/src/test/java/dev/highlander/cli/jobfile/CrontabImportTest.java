package dev.highlander.cli.jobfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cli.NeedsUnix;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.jobfile.CrontabImport.Format;
import dev.highlander.cli.jobfile.CrontabImport.Names;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsUnix
@Tag("slow")
class CrontabImportTest {
    private static final CronSurroundings WITHOUT_MAIL = machine(false, Set.of());

    @TempDir
    private Path directory;

    private static CronSurroundings machine(boolean canMail, Set<String> otherVariables) {
        return new CronSurroundings(
                Optional.of(ZoneId.of("Asia/Tokyo")),
                Optional.of(ZoneId.of("Asia/Tokyo")),
                Map.of("LANG", "ja_JP.UTF-8"),
                otherVariables,
                false,
                canMail,
                "present",
                "homeless"::equals);
    }

    private static CrontabImport convert(CronSurroundings machine, String crontab) {
        return new CrontabReader("crontab", "app", machine).read(crontab.getBytes(UTF_8), Optional.empty(), Names.NONE);
    }

    private static CrontabImport convert(String crontab) {
        return convert(crontab.getBytes(UTF_8), Optional.empty());
    }

    private static CrontabImport convert(byte[] crontab, Optional<Format> format) {
        return new CrontabReader("crontab", "app", WITHOUT_MAIL).read(crontab, format, Names.NONE);
    }

    @ParameterizedTest
    @CsvSource({"sat-sun, true", "'1,5-0/2', true", "7-0, true", "6-7, false", "sun-sat, false", "0-0, false"})
    void a_range_of_weekdays_that_cron_skips_gets_a_remark(String weekdays, boolean isSkipped) {
        assertThat(convert("0 5 * * " + weekdays + " purge\n").remarks())
                .filteredOn(remark -> remark.startsWith("crontab:1: "))
                .hasSize(isSkipped ? 1 : 0);
    }

    private List<JobDefinition> jobs(CrontabImport imported) throws IOException {
        JobFile file = JobFile.read(Files.writeString(directory.resolve("jobs.yaml"), imported.yaml()), false);
        assertThat(file.errors()).as(imported.yaml()).isEmpty();
        return file.jobs();
    }

    private Map<String, String> scripts(String crontab) throws IOException {
        return jobs(convert(crontab)).stream()
                .collect(Collectors.toMap(
                        job -> job.key().toString(), job -> job.words().get(2)));
    }

    @Test
    void a_crontab_becomes_a_job_file_and_each_loss_is_named() {
        CrontabImport imported = convert("""
                MAILFROM=ops@example.com
                PATH = "/opt/bin:/bin"
                HIGHLANDER_LOCKS=postgres://app:hunter2@db/app
                # every night
                30 2 * * * /usr/bin/highlander run -v --key backup --once-per 1h --time-limit=4h --ledger -- dump > d-$(date +\\%F)
                */5\t*  * * * cd /srv/app && php artisan schedule:run
                @reboot highlander run --key relay --restart always --ready-when 'line:is up' ./relay &
                @reboot mount /data
                0 25 * * * late
                SHELL=/bin/bash
                CRON_TZ=Europe/Berlin
                HOME=/srv
                @daily /opt/report.sh -p hunter3
                """);

        assertThat(imported.yaml().replaceFirst("crontab-\\w+", "NAME")).isEqualTo("""
                ---
                defaults:
                  same-machine: NAME
                  background: keep
                  user: app
                  environment:
                    MAILFROM: ops@example.com
                    PATH: "/opt/bin:/bin"
                    LANG: ja_JP.UTF-8

                jobs:
                  # every night
                  backup:
                    shell: "dump > d-$(date +%F)"
                    schedule: "30 2 * * *"
                    zone: Asia/Tokyo
                    time-limit: 4h

                  artisan-schedule-run-app:
                    shell: "cd /srv/app && php artisan schedule:run"
                    schedule: "*/5 * * * *"
                    zone: Asia/Tokyo

                  relay:
                    shell: "./relay"
                    restart: always
                    ready-when: "line:is up"

                  # Line 8 of the crontab was dropped.
                  # Line 9 of the crontab was dropped.
                  report-p:
                    command: [/bin/bash, -c, "/opt/report.sh -p hunter3"]
                    schedule: "@daily"
                    zone: Europe/Berlin
                    working-directory: /srv
                    environment:
                      SHELL: /bin/bash
                      CRON_TZ: Europe/Berlin
                      HOME: /srv
                """);
        assertThat(String.join("\n", imported.remarks()))
                .contains(
                        "secrets",
                        "Asia/Tokyo",
                        "crontab:11: CRON_TZ",
                        "time-limit",
                        "crontab:1: MAILFROM reaches only",
                        "crontab:3: HIGHLANDER_LOCKS is left out",
                        "no use for them: --once-per.",
                        "to the agent itself: --ledger, --locks, --verbose.",
                        "crontab:7: The & at the end is dropped",
                        "crontab:7: The line becomes a daemon",
                        "crontab:8: The line is dropped. @reboot",
                        "crontab:9: The line is dropped. schedule: ")
                .doesNotContain("hunter");
    }

    @Test
    void mail_goes_to_the_recipients_above_each_line() throws IOException {
        CrontabImport imported = convert(machine(true, Set.of()), """
                @daily /a
                @daily -n /b
                MAILTO="root, ops@example.com"
                @daily /c
                @daily -q -n /d
                @reboot highlander run --key relay /relay
                MAILTO=""
                @daily -n /e
                MAILTO=|hunter2
                @daily /f
                """);

        assertThat(jobs(imported))
                .map(job -> job.audience().mailTo() + (job.audience().mailsOnlyFailures() ? " -n" : ""))
                .containsExactly(
                        "[app]", "[app] -n", "[ops@example.com, root]", "[ops@example.com, root] -n", "[]", "[]", "[]");
        assertThat(String.join("\n", imported.remarks()))
                .contains("crontab:6: A daemon", "crontab:9: ")
                .doesNotContain("hunter", "sendmail");
    }

    @Test
    void without_a_mail_program_only_mailto_asks_for_mail() throws IOException {
        CrontabImport imported = convert("@daily /a\n@daily -n /b\nMAILTO=ops\n@daily /c");

        assertThat(jobs(imported))
                .map(job -> job.audience().mailTo().toString())
                .containsExactly("[]", "[]", "[ops]");
        assertThat(imported.remarks())
                .filteredOn(remark -> remark.contains("sendmail"))
                .hasSize(2);
    }

    @Test
    void a_remark_appears_only_where_it_applies() {
        String plain =
                "PATH=/bin\n@daily /opt/a\n@hourly /opt/b --all >/dev/null 2>&1\n@weekly cd /srv && ./c || ./d\n";

        assertThat(convert(machine(true, Set.of("PATH")), plain).remarks())
                .satisfiesExactly(
                        remark -> assertThat(remark).contains("Asia/Tokyo"),
                        remark -> assertThat(remark).contains("time-limit"),
                        remark -> assertThat(remark).contains("--names-from").doesNotContainPattern("\\d"));
        assertThat(convert(machine(true, Set.of("PATH", "PROXY")), "@daily dump -phunter | gzip")
                        .remarks()
                        .toString())
                .contains("pipefail", "600", "environment-file", "PATH=/usr/bin:/bin");
    }

    @Test
    void a_line_gets_the_path_the_locale_and_a_directory_unless_the_crontab_sets_them() throws IOException {
        List<JobDefinition> jobs =
                jobs(convert("@daily root a\n@daily homeless b\nPATH=/x\nLANG=C\nHOME=/y\n@daily homeless c"));

        assertThat(jobs)
                .map(job ->
                        job.environment().get("PATH") + " " + job.environment().get("LANG") + " "
                                + job.workingDirectory().map(Path::toString).orElse("home"))
                .containsExactly(
                        CrontabReader.PATH + " ja_JP.UTF-8 home", CrontabReader.PATH + " ja_JP.UTF-8 /", "/x C /y");
        assertThat(CrontabReader.PATH.split(":", 0))
                .startsWith("/usr/bin", "/bin")
                .contains("/usr/sbin", "/sbin", "/usr/local/bin", "/usr/local/sbin", "/snap/bin");
    }

    @Test
    void a_zone_from_tz_is_told_apart_from_that_of_the_machine() throws IOException {
        Files.createDirectory(directory.resolve("etc"));
        CronSurroundings machine = CronSurroundings.read(directory, Map.of("TZ", "Asia/Tokyo"), "app", user -> false);

        assertThat(convert(machine, "@daily /opt/a").remarks())
                .anySatisfy(remark -> assertThat(remark).contains("Asia/Tokyo", "TZ", "UTC"));
    }

    @ParameterizedTest
    @CsvSource({
        "run-parts /etc/periodic/15min, true",
        "cd / && run-parts --report /etc/cron.hourly, true",
        "/usr/sbin/logrotate /etc/logrotate.conf, true",
        "run-parts /srv/app/nightly, false"
    })
    void a_line_that_maintains_the_system_gets_a_remark(String line, boolean isOfSystem) {
        assertThat(convert("@daily root " + line).remarks())
                .filteredOn(remark -> remark.startsWith("crontab:1:"))
                .hasSize(isOfSystem ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '^', textBlock = """
            test -e a && load >>log 2>&1 => if test -e a; then load >>log 2>&1; fi
            [ -e a ]&&[ -d b ] && cd b && x | y # why => if [ -e a ]&&[ -d b ]; then cd b && x | y; fi # why
            [ $(date +\\%u) = 1 ] 2>&- && { a; b || c; } => if [ $(date +%u) = 1 ] 2>&-; then { a; b || c; }; fi
            /bin/test "$(a "b c")" && (x; y) && z ';' => if /bin/test "$(a "b c")"; then (x; y) && z ';'; fi
            test -e a && cat%in => printf '%s\\n' 'in' | ( if test -e a; then cat; fi )
            """)
    void a_test_before_the_work_becomes_an_if(String line, String script) throws IOException {
        assertThat(scripts("@daily " + line).values()).containsExactly(script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "test -e a && b || c",
                "test -e a && b; c",
                "test -e a && b &",
                "test -e a && b &>log",
                "test -e a && test -e b",
                "test -e a || test -e b && c",
                "test -e a | b && c",
                "cd /srv && test -e a && b",
                "[[ -e a ]] && b",
                "test `a && b` && c",
                "test \"$(a \"b && c\")\" && d",
                "test ${a:-b && c} && d",
                "test -e a && echo \"$(echo \"b #c\")\"; d",
                "test -e a && echo { ; echo }",
                "test -e a && b 'c",
                "test -e a && x $(y)#z",
                "test -e a && x $((1))#z; b",
                "test -e a && b \\",
                "SHELL=/bin/tcsh\n@daily test -e a && b",
            })
    void any_other_form_stays_and_gets_a_remark(String text) throws IOException {
        CrontabImport imported = convert(text.contains("@daily") ? text : "@daily " + text);

        assertThat(jobs(imported).get(0).words().get(2)).isEqualTo(text.replaceFirst("(?s).*@daily ", ""));
        assertThat(imported.remarks()).anyMatch(remark -> remark.contains("test && work"));
    }

    /** A test suite that fails is a real failure. */
    @ParameterizedTest
    @ValueSource(strings = {"/srv/app/bin/test --all && deploy", "./test -v && deploy"})
    void a_program_that_is_named_test_stays_and_gets_no_remark(String line) throws IOException {
        CrontabImport imported = convert("@daily " + line);

        assertThat(jobs(imported).get(0).words().get(2)).isEqualTo(line);
        assertThat(imported.remarks()).noneMatch(remark -> remark.contains("test && work"));
    }

    /** Never change the hashes in these names, because users have stored records under them. */
    @Test
    void what_the_import_adds_or_rewrites_renames_no_job() throws IOException {
        String crontab = "@daily test -e a && load\n@daily test -e b && load\n";
        assertThat(scripts(crontab)).containsOnlyKeys("load-aaa7", "load-bcf4");

        String first = "DB=a\n@daily test -e a && cat%in\n";
        String second = first.replace("DB=a", "DB=b");
        String before = """
                defaults: {user: app, zone: UTC}
                jobs:
                  of-a: {shell: &line "printf '%s\\\\n' 'in' | ( test -e a && cat )", schedule: "@daily", environment: {DB: a}}
                  of-b: {shell: *line, schedule: "@daily", environment: {DB: b}}
                """;
        String since =
                convert("crontab", "app", first + second, namesFrom(before)).yaml();
        for (String earlier : List.of(before, since, since.replace(CrontabReader.PATH, "/usr/bin:/bin"))) {
            assertThat(jobs(convert("crontab", "app", second + first, namesFrom(earlier))))
                    .map(job -> job.key().toString())
                    .containsExactly("of-b", "of-a");
        }
    }

    private Names namesFrom(String yaml) throws IOException {
        Path file = Files.writeString(directory.resolve("earlier.yaml"), yaml);
        return new Names(Optional.of(JobFile.read(file, false)), Optional.empty());
    }

    @Test
    void an_option_of_another_cron_never_becomes_the_command() throws IOException {
        String crontab = "@daily root -n /a -n\n@daily root -sq\t-n /b\n@daily root -x /c\n@daily root -n\n";

        assertThat(scripts(crontab).values()).containsExactlyInAnyOrder("/a -n", "/b");
        assertThat(String.join(
                        "\n", convert(crontab + "@daily root ID=d AFTER=b /d").remarks()))
                .contains(":2: -q", ":2: -s", ":3: The line is dropped", ":4: The line is dropped", ":5: AFTER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0\u00a03 * * * /a", "\u00a00 3 * * * /a", "@daily\u202f/a", "@daily /a\u2007-v"})
    void no_break_spaces_are_named_unless_they_are_in_a_comment(String line) {
        assertThat(convert("# a\u00a0comment\n" + line + "\n@daily /b\n").remarks())
                .filteredOn(remark -> remark.contains("no-break space"))
                .singleElement()
                .asString()
                .startsWith("crontab:2: ");
    }

    @Test
    void the_user_comes_from_the_column_the_option_or_the_spool() throws IOException {
        assertThat(users("cron.d/app", "@daily www-data x\n", Optional.of("given")))
                .containsExactly("www-data");
        assertThat(users("copy", "@daily root x\n@daily app y\n", Optional.empty()))
                .containsExactly("root", "app");
        assertThat(users("mine", "@daily x y\n", Optional.of("given"))).containsExactly("given");
        assertThat(users("mine", "@daily x y\n", Optional.empty())).containsExactly("present");
        assertThat(users("spool/cron/crontabs/ann", "@daily x y\n", Optional.empty()))
                .containsExactly("ann");
    }

    @Test
    void a_doubtful_format_gets_a_remark_and_an_option_settles_it() throws IOException {
        String crontab = "@daily shopuser cd /srv; rm x\n@daily nobody /opt/x\n";
        CrontabImport named = convert(crontab.getBytes(UTF_8), Optional.of(Format.SYSTEM));

        assertThat(convert(crontab + "@daily cd /srv\n@daily sh x\n@daily /opt/y z")
                        .remarks())
                .filteredOn(remark -> remark.contains("--crontab-format system"))
                .map(remark -> remark.split(":", -1)[1])
                .containsExactly("1", "2");
        assertThat(jobs(named)).map(job -> job.user().orElseThrow()).containsExactly("shopuser", "nobody");
        assertThat(named.remarks()).noneMatch(remark -> remark.contains("--crontab-format"));
        assertThat(convert("@daily root -b x.C".getBytes(UTF_8), Optional.of(Format.USER))
                        .yaml())
                .contains("root -b x.C");
    }

    @Test
    void a_line_means_what_it_means_to_debians_cron() throws IOException {
        CrontabImport imported = convert("*/90 1-5/48 */2 * * find -exec x \\\\; \\! &");

        assertThat(jobs(imported).get(0).words()).endsWith("find -exec x \\; \\! &");
        assertThat(imported.yaml()).contains("*/60 1-5/24 */2 * *");
        assertThat(imported.remarks().toString()).contains("backslash", "every:");
    }

    @Test
    void the_encoding_does_not_change_the_jobs() {
        String crontab = "# t\u00e4glich\r\n@daily /opt/x gr\u00fcn\r\n";
        CrontabImport latin = convert(crontab.getBytes(StandardCharsets.ISO_8859_1), Optional.empty());

        assertThat(List.of(
                        latin,
                        convert("\ufeff" + crontab),
                        convert(crontab.getBytes(StandardCharsets.UTF_16), Optional.empty())))
                .map(CrontabImport::yaml)
                .containsOnly(convert(crontab).yaml());
        assertThat(latin.remarks())
                .filteredOn(remark -> remark.contains("Latin-1"))
                .singleElement()
                .asString()
                .startsWith("crontab:2:");
    }

    @Test
    void joined_imports_keep_their_own_defaults() throws IOException {
        String first = convert("SECRET=1\n@daily dump\n@daily upload").yaml();
        List<JobDefinition> jobs = jobs(new CrontabImport(
                first + convert("@daily root other").yaml() + "---\njobs: {plain: {shell: x, every: 1h}}", List.of()));

        assertThat(jobs).map(job -> job.environment().size()).containsExactly(3, 3, 2, 0);
        assertThat(jobs).map(JobDefinition::keepsBackground).containsExactly(true, true, true, false);
        assertThat(jobs.get(0).sameMachine())
                .isEqualTo(jobs.get(1).sameMachine())
                .isNotEqualTo(jobs.get(2).sameMachine());
        assertThat(JobFileReader.read(first + first, false, new Errors())).isEmpty();
    }

    private List<String> users(String name, String crontab, Optional<String> user) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return jobs(CrontabImport.of(
                        Files.writeString(file, crontab), user, Optional.empty(), Names.NONE, WITHOUT_MAIL))
                .stream()
                .map(job -> job.user().orElseThrow())
                .toList();
    }

    @Test
    void the_text_after_a_percent_sign_is_the_input_of_the_command() throws Exception {
        JobDefinition job =
                jobs(convert("@daily echo 5\\%; cat # all%it's%%$HOME 9\\%%\n")).get(0);

        Process shell = new ProcessBuilder(job.words()).start();
        assertThat(new String(shell.getInputStream().readAllBytes(), UTF_8)).isEqualTo("5%\nit's\n\n$HOME 9%\n");
        assertThat(shell.waitFor()).isZero();
    }

    @Test
    void keys_are_readable_and_do_not_depend_on_the_order_of_lines() throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "@daily test -x /usr/sbin/anacron || { cd / && run-parts --report /etc/cron.daily; }",
                "@daily nice -n 10 flock -n /run/a.lock /opt/Clean_Up.py > /dev/null",
                "@daily /opt/sync.sh --all",
                "@hourly /opt/sync.sh --new",
                "@daily /opt/backup.sh",
                "5 3 * * * dump -p hunter",
                "*/5 * * * * dump --password=secret",
                "@daily cd /srv/shop; php cron.php",
                "@daily cd /srv/blog; php cron.php",
                "@daily get -p one",
                "@daily get -p two",
                "@daily cd /srv && highlander run --key=backup ./other"));
        Map<String, String> scripts = scripts(String.join("\n", lines));
        Collections.reverse(lines);

        assertThat(scripts(String.join("\n", lines))).isEqualTo(scripts);
        assertThat(scripts).containsEntry("backup", "cd /srv && ./other");
        assertThat(scripts.keySet())
                .map(key -> key.replaceFirst("-\\p{XDigit}{4}$", "-*"))
                .containsExactlyInAnyOrder(
                        "run-parts-cron-daily-report",
                        "clean-up",
                        "sync-all",
                        "sync-new",
                        "dump-p",
                        "dump-password",
                        "cron-shop",
                        "cron-blog",
                        "get-p-*",
                        "get-p-*",
                        "backup-*",
                        "backup");
    }

    @Test
    void a_line_has_the_same_name_alone_and_among_others() throws IOException {
        List<String> lines = Stream.of(
                        "/opt/sync.sh",
                        "/opt/sync.sh --full",
                        "/opt/sync.sh -f",
                        "php /srv/shop/cron.php",
                        "php /srv/blog/cron.php",
                        "cd ~/wiki && php cron.php",
                        "dump --all-databases --single-transaction --quick > /backup/a.sql.gz",
                        "dump --all-databases --single-transaction --quick > /backup/b.sql.gz")
                .map(script -> "@daily " + script + "\n")
                .toList();
        Map<String, String> all = scripts(String.join("", lines));

        for (String line : lines) {
            assertThat(all).containsAllEntriesOf(scripts(line));
        }
        assertThat(all).containsKeys("sync", "sync-full", "sync-f", "cron-shop", "cron-blog", "cron-wiki");
    }

    @Test
    void neither_a_name_nor_a_remark_has_a_value_or_a_url() throws IOException {
        CrontabImport imported = convert("""
                @daily curl https://example.com/ping/hunter
                @hourly curl https://example.com/ping/other
                @daily mysql -phunter --password=hunter --user hunter
                @daily get --token /hunter
                @hourly get --token /other
                @daily java -Durl=https://example.com/hunter -Dpw=a/hunter -jar app.jar
                @daily PW=/hunter sh -c 'wget -q http://example.com/hunter'
                """);

        assertThat(jobs(imported))
                .map(job -> job.key().toString())
                .containsExactly(
                        "curl-daily",
                        "curl-hourly",
                        "mysql-password-user",
                        "get-token-daily",
                        "get-token-hourly",
                        "app",
                        "wget-q");
        assertThat(imported.remarks())
                .noneMatch(remark -> remark.contains("hunter"))
                .filteredOn(remark -> remark.matches("crontab:\\d.*--names-from.*"))
                .hasSize(4);
    }

    @Test
    void the_shared_key_depends_only_on_the_user_and_the_file_name() throws IOException {
        assertThat(sharedKey("crontab", "ann", "@daily x"))
                .isEqualTo(sharedKey("/tmp/crontab", "ann", "@daily y\n@daily z"))
                .isEqualTo(sharedKey("/var/spool/cron/ann", "ann", "@daily x"))
                .isNotEqualTo(sharedKey("crontab", "bob", "@daily x"))
                .isNotEqualTo(sharedKey("billing", "ann", "@daily x"));
        assertThat(sharedKey("billing", "ann", "@daily root x"))
                .isEqualTo(sharedKey("billing", "bob", "@daily root y"));
    }

    private Key sharedKey(String file, String user, String crontab) throws IOException {
        return jobs(convert(file, user, crontab, Names.NONE))
                .get(0)
                .sameMachine()
                .orElseThrow();
    }

    private static CrontabImport convert(String file, String user, String crontab, Names names) {
        return new CrontabReader(file, user, WITHOUT_MAIL).read(crontab.getBytes(UTF_8), Optional.empty(), names);
    }

    @Test
    void the_earlier_job_file_gives_its_names_to_moved_and_edited_lines() throws IOException {
        Optional<JobFile> earlier =
                Optional.of(JobFile.read(Files.writeString(directory.resolve("earlier.yaml"), """
                jobs:
                  foreign: {shell: other, every: 1h, same-machine: other-crontab}
                ---
                defaults: {same-machine: billing, user: app}
                jobs:
                  sync: {shell: sync --full, schedule: "0 1 * * *"}
                  early: {shell: poll, schedule: "0 2 * * *"}
                  late: {shell: poll, schedule: "0 3 * * *", enabled: false}
                  piped: {command: [bash, -o, pipefail, -c, "dump | gzip"], schedule: "0 4 * * *"}
                  edited: {shell: report --old, schedule: "0 5 * * *"}
                  of-a: {shell: vacuum, schedule: "0 6 * * *", environment: {DB: a}}
                  of-b: {shell: vacuum, schedule: "0 6 * * *", environment: {DB: b}}
                """), false));
        String crontab = """
                0 1 * * * sync
                0 9 * * * poll
                0 3 * * * poll
                0 2 * * * poll
                0 1 * * * sync --full
                30 4 * * * dump | gzip
                0 5 * * * report --new
                DB=b
                0 6 * * * vacuum
                """;
        CrontabImport imported = convert("crontab", "app", crontab, new Names(earlier, Optional.empty()));

        assertThat(jobs(imported))
                .allMatch(job -> job.sameMachine().equals(Optional.of(Key.of("billing"))))
                .map(job -> job.key().toString().replaceFirst("sync-.*", "sync-*"))
                .containsExactly("sync-*", "poll", "late", "early", "sync", "piped", "edited", "of-b");
        assertThat(imported.remarks().toString())
                .contains("job of-a", "job edited")
                .doesNotContain("already runs");
        assertThat(convert("crontab", "app", crontab, new Names(earlier, Optional.of(Key.of("mine"))))
                        .yaml())
                .contains("same-machine: mine");
        assertThatThrownBy(() -> convert("crontab", "app", crontab, new Names(earlier, Optional.of(Key.of("Late")))))
                .isInstanceOf(FailedException.class)
                .hasMessageContaining("--same-machine");
    }

    @Test
    void the_operands_of_a_wrapper_are_not_part_of_the_key() {
        assertThat(List.of(
                        "flock -n /tmp/l sync.sh",
                        "test -x /a && perl -e 'sleep int(rand(43200))' && sync -q",
                        "sleep $((RANDOM % 60)); sync",
                        "bash -l -c 'cd /srv/app && sync'",
                        "/usr/bin/flock -w 0.5 /var/lock/1 -c 'sync.sh --all'",
                        "flock -s $HOME/l nice sync.sh",
                        "sudo -u app -g staff flock l sync.sh",
                        "timeout -s KILL 1h ionice -c idle env -u TZ sync.sh",
                        "( flock -n 9; sync.sh ) 9>/tmp/l"))
                .map(script -> LineName.of(script).stem)
                .containsOnly("sync");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "echo walrus | sudo -S /usr/bin/archive",
                "/bin/echo 'tame-walrus-lamp' | gpg --passphrase-fd 0 -c /srv/orders.tar",
                "printf walrus | login",
                "yes walrus | login",
                "cd /srv && nice echo -n /walrus/a --walrus | login",
                "echo $(date; true) 2>&1 /walrus | login",
                "login < /dev/null; (echo /walrus) | login",
                "sh -c 'echo walrus | login'",
                "notify /hooks/T0walrus9x7Qz",
                "/srv/hooks/T0walrus9x7Qz"
            })
    void a_name_has_neither_printed_text_nor_a_token_from_a_path(String command) throws IOException {
        assertThat(jobs(convert("@daily " + command + "\n@hourly " + command + "\n")))
                .hasSize(2)
                .noneMatch(job -> job.key().toString().contains("walrus"));
    }

    @Test
    void the_words_around_printed_text_stay_in_a_name() {
        assertThat(LineName.of("echo up > /srv/heartbeat; sync /srv/shop").whole())
                .isEqualTo("echo-heartbeat-shop");
    }

    @Test
    void an_earlier_name_stays_although_it_has_printed_text() throws IOException {
        String crontab = "10 2 * * * echo walrus | login\n40 2 * * * echo otter | login\n";
        String earlier = """
                jobs:
                  echo-otter: {shell: echo otter | login, schedule: "40 2 * * *", user: app}
                  echo-walrus: {shell: echo walrus | login, schedule: "10 2 * * *", user: app}
                """;

        assertThat(jobs(convert("crontab", "app", crontab, namesFrom(earlier))))
                .map(job -> job.key().toString())
                .containsExactly("echo-walrus", "echo-otter");
    }

    @Test
    void lines_that_shared_a_key_get_a_warning() throws IOException {
        CrontabImport imported = convert("@daily highlander run --key k a\n".repeat(3));

        assertThat(jobs(imported)).hasSize(3);
        assertThat(imported.remarks())
                .filteredOn(remark -> remark.contains("at the same time"))
                .hasSize(2);
    }

    @Test
    void a_wrapper_that_only_a_shell_understands_is_dropped_with_a_remark() {
        CrontabImport imported = convert("""
                        @daily highlander run --key $KEY -- a
                        @daily sh -c 'highlander run --key k -- a'
                        @daily highlander run --key k --unknown 1 a
                        @daily highlander run --key k --locks $(cat /etc/url) a
                        @daily highlander run --key k --locks `cat /etc/url` a
                        @daily highlander run --key k a; highlander run --key l b
                        """);

        assertThat(imported.yaml()).isEmpty();
        assertThat(imported.remarks()).last().asString().contains("crontab:6: ", "Write the job by hand");
    }

    @Test
    @Tag("thorough")
    void every_import_is_a_valid_job_file_with_the_same_commands() throws IOException {
        List<String> parts = List.of(
                "a",
                "no",
                " ",
                " #",
                ": ",
                "'",
                "\"",
                "\\",
                "*",
                "[",
                "{",
                "!",
                "@",
                "-",
                "$x",
                "\t",
                "\u001b",
                "\u0085",
                "\u2028",
                "\ufeff",
                "\u00e4",
                "\ud83d\ude00",
                "|",
                ";",
                "~",
                "null",
                "<<",
                "/",
                ",",
                "=",
                "\u201c");
        Random random = new Random(44);
        for (int round = 0; round < 200; round++) {
            String text = random.ints(6, 0, parts.size())
                    .mapToObj(parts::get)
                    .collect(Collectors.joining())
                    .strip();
            String quoted = "'" + text.replace("'", "") + "'";
            String command = (text.startsWith("-") ? "./" : "") + text + " x"; // a dash would begin an option of cron

            List<JobDefinition> jobs = jobs(convert("#" + text + "\nV=\"" + text + "\"\n@daily " + command + "\n" + text
                    + "\n@daily highlander run --key " + quoted + " y\n"));

            assertThat(jobs.get(0).words().get(2)).isEqualTo(command.strip().replace("\\\\", "\\"));
            assertThat(jobs.get(0).environment()).containsEntry("V", text);
        }
    }

    @Test
    void a_command_keeps_the_variables_that_cron_itself_reads() throws IOException {
        assertThat(jobs(convert("MAILTO=ops\nRANDOM_DELAY=5\n@daily /a")).get(0).environment())
                .isEqualTo(Map.of(
                        "MAILTO", "ops", "RANDOM_DELAY", "5", "PATH", CrontabReader.PATH, "LANG", "ja_JP.UTF-8"));
    }

    @Test
    void a_dump_that_would_lock_the_tables_of_the_keys_gets_a_remark() {
        assertThat(convert("@daily /bin/mysqldump app\n@daily mariadb-dump --single-transaction app")
                        .remarks())
                .filteredOn(remark -> remark.contains("--single-transaction"))
                .singleElement()
                .asString()
                .startsWith("crontab:1:");
    }

    @Test
    void the_refusal_of_a_huge_crontab_names_the_limits() {
        assertThatThrownBy(() -> convert("@daily a\n".repeat(20_001)))
                .hasMessageContainingAll("20000 lines", "5000 jobs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssh db work",
                "/usr/bin/ssh -t -i key db ls -tt",
                "ssh -lmatt db <script",
                "ssh -tt -T db work",
                "cd /srv && A=b flock -n /run/lock timeout 1h ssh db work",
                "pg_dump app | ssh db 'cat >dump'",
                "sudo -u app bash -lc 'true; docker exec -t db work'",
                "su - app -c 'podman run image'",
                "docker compose -f app.yaml exec db work",
                "kubectl -n shop exec db -- work"
            })
    void the_clients_of_remote_work_get_one_remark(String script) {
        assertThat(convert("@daily " + script + "\n@hourly " + script).remarks())
                .filteredOn(remark -> remark.contains("can go on"))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ssh -tt db work",
                "ssh -qt -p 22 db -t work",
                "ssh -o RequestTTY=force db work",
                "ssh -NL 1:a:2 db",
                "ssh -V",
                "sudo service ssh restart",
                "nice rsync -e ssh a db:b",
                "echo docker run",
                "work >/var/log/ssh now",
                "docker system prune -f",
                "docker logs run",
                "kubectl get pods",
                "grep -c 'ssh db' log",
                "work # ssh db work"
            })
    void other_commands_get_no_remark_about_remote_work(String script) {
        assertThat(convert("@daily " + script).remarks()).noneMatch(remark -> remark.contains("can go on"));
    }

    @Test
    void a_line_that_is_dropped_for_its_colour_codes_says_so() {
        assertThat(convert("\033[32m@daily\033[0m /a\n@daily echo '\033[31m'").remarks())
                .filteredOn(remark -> remark.contains("colour codes"))
                .singleElement()
                .asString()
                .startsWith("crontab:1:");
    }

    @Test
    void names_that_say_little_get_one_suggestion_to_rename_them() {
        assertThat(convert("@daily ps -o x -C a || b\n@daily ps -o x -C c || d").remarks())
                .filteredOn(remark -> remark.contains("Rename"))
                .hasSize(1);
    }
}
