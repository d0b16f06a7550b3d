package dev.highlander.cli.jobfile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cli.input.FailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrontabImportTest {
    @TempDir
    private Path directory;

    private static CrontabImport convert(String crontab) {
        return new CrontabReader("crontab", "app", ZoneId.of("Asia/Tokyo")).read(crontab, false);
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
                MAILTO=ops@example.com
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

        assertThat(imported.yaml()).isEqualTo("""
                defaults:
                  user: app
                  environment:
                    PATH: "/opt/bin:/bin"

                jobs:
                  # every night
                  backup:
                    shell: "dump > d-$(date +%F)"
                    schedule: "30 2 * * *"
                    zone: Asia/Tokyo
                    time-limit: 4h

                  artisan-schedule-run:
                    shell: "cd /srv/app && php artisan schedule:run"
                    schedule: "*/5 * * * *"
                    zone: Asia/Tokyo

                  relay:
                    shell: "./relay"
                    restart: always
                    ready-when: "line:is up"

                  # Line 8 of the crontab was dropped.
                  # Line 9 of the crontab was dropped.
                  report:
                    command: [/bin/bash, -c, "/opt/report.sh -p hunter3"]
                    schedule: "@daily"
                    zone: Europe/Berlin
                    working-directory: /srv
                    environment:
                      SHELL: /bin/bash
                      HOME: /srv
                """);
        assertThat(String.join("\n", imported.remarks()))
                .contains(
                        "crontab:1: MAILTO is dropped",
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
    void the_user_comes_from_the_column_the_option_or_the_spool() throws IOException {
        assertThat(users("cron.d/app", "@daily www-data x\n", Optional.of("given")))
                .containsExactly("www-data");
        assertThat(users("copy", "@daily root x\n@daily app y\n", Optional.empty()))
                .containsExactly("root", "app");
        assertThat(users("mine", "@daily x y\n", Optional.of("given"))).containsExactly("given");
        assertThat(users("mine", "@daily x y\n", Optional.empty())).containsExactly(System.getProperty("user.name"));
        assertThat(users("spool/cron/crontabs/ann", "@daily x y\n", Optional.empty()))
                .containsExactly("ann");
        assertThat(convert("@daily nobody /opt/x\n").remarks())
                .singleElement()
                .asString()
                .contains("column of users");
    }

    private List<String> users(String name, String crontab, Optional<String> user) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return jobs(CrontabImport.of(Files.writeString(file, crontab), user)).stream()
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
                "@daily cd /srv && highlander run --key=backup ./other"));
        Map<String, String> scripts = scripts(String.join("\n", lines));
        Collections.reverse(lines);

        assertThat(scripts(String.join("\n", lines))).isEqualTo(scripts);
        assertThat(scripts).containsEntry("backup", "cd /srv && ./other");
        assertThat(scripts.keySet())
                .map(key -> key.replaceFirst("-\\p{XDigit}{4}$", "-*"))
                .containsExactlyInAnyOrder(
                        "run-parts-cron-daily", "clean-up", "sync-*", "sync-*", "backup-*", "backup");
    }

    @Test
    void the_operands_of_a_wrapper_are_not_part_of_the_key() {
        assertThat(List.of(
                        "flock -n /tmp/l sync.sh",
                        "/usr/bin/flock -w 0.5 /var/lock/1 -c 'sync.sh --all'",
                        "flock -s $HOME/l nice sync.sh",
                        "sudo -u app -g staff flock l sync.sh",
                        "timeout -s KILL 1h ionice -c idle env -u TZ sync.sh",
                        "( flock -n 9; sync.sh ) 9>/tmp/l"))
                .map(CronLine::name)
                .containsOnly("sync");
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
        assertThatThrownBy(() -> convert("""
                        @daily highlander run --key $KEY -- a
                        @daily sh -c 'highlander run --key k -- a'
                        @daily highlander run --key k --unknown 1 a
                        @daily highlander run --key k --locks $(cat /etc/url) a
                        @daily highlander run --key k --locks `cat /etc/url` a
                        @daily highlander run --key k a; highlander run --key l b
                        """))
                .isInstanceOf(FailedException.class)
                .hasMessageContainingAll("no line that can become a job", "crontab:6: ", "Write the job by hand");
    }

    @Test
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

            List<JobDefinition> jobs = jobs(convert("#" + text + "\nV=\"" + text + "\"\n@daily " + text + " x\n" + text
                    + "\n@daily highlander run --key " + quoted + " y\n"));

            assertThat(jobs.get(0).words().get(2)).isEqualTo((text + " x").strip());
            assertThat(jobs.get(0).environment()).containsEntry("V", text);
        }
    }
}
