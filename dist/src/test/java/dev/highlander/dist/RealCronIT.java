package dev.highlander.dist;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.dist.Packaged.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Runs one crontab under Debian's cron and, imported, under the packaged agent. Each line must see and mail the same under both, apart
 * from the differences that a remark of the import names.
 */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class RealCronIT {
    /** Writes what a line sees to {@code /out/MINUTE.NAME.cron} or {@code .agent}. */
    private static final String PROBE = """
            #!/bin/sh
            side=${HIGHLANDER_KEY:+agent} minute=$(($(date +%s) / 60)) file=$(mktemp -p /out)
            {
              printf 'argument <%s>\\n' "$@"
              echo "directory $(pwd)"
              echo "$(LC_ALL=C id), umask $(umask)"
              sed 's/^/input /'
              env | LC_ALL=C sort | sed 's/^/variable /'
            } >"$file"
            mv "$file" "/out/$minute.$1.${side:-cron}"
            """;

    /** The variables that only the agent sets, and the folders that the import appends to Debian's {@code PATH}. */
    private static final Pattern OF_AGENT =
            Pattern.compile("(?m)^variable (USER|HIGHLANDER_\\w+)=.*\n|(?<=^variable PATH=/usr/bin:/bin):.*");

    /** Cron mails only output, so only the agent sends this mail. */
    private static final String SILENT_FAILURE = "[app] probe-silent-failure";

    /** The machine's locale reaches the agent as it does under systemd, but with a part that is not installed. */
    private static final String AGENT = """
            set -a; . /etc/default/locale; LC_PAPER=nl_NL.UTF-8
            highlander agent --locks file:/tmp/locks --node a /etc/cron.yaml
            """;

    /** Somebody imports from a shell with another locale. */
    private static final String IMPORT = """
            export LANG=C.UTF-8 LC_TIME=nl_NL.UTF-8
            highlander agent --import /var/spool/cron/crontabs/app >/etc/cron.yaml
            """;

    /** Files that cron runs or ignores. Each has one line, which creates a file of its name in {@code /out/ran}. */
    private static final String CRON_D = """
            umask 022; mkdir -m 777 /out/ran; cd /etc/cron.d
            line() { printf '* * * * %s root touch /out/ran/%s%b' "${3-*}" "$1" "${2-\\n}" >"$1"; }
            for name in Plain_1-a purge.disabled backup~ writable foreign linked twice; do line $name; done
            line unfinished ''
            line comment '\\n# the end'
            line to-sunday '\\n' mon-sun
            line to-seven '\\n' 1-7
            chmod g+w writable; chown app foreign; ln twice /root/twice; mv linked /root; ln -s /root/linked .
            """;

    /** Prints the name of each file whose import does not say that cron leaves it out. */
    private static final String IMPORT_CRON_D = """
            cd /etc/cron.d
            for name in *; do
              highlander agent --import $name 2>&1 >/dev/null | grep -qE "cron (ignores this|skips a)" || echo $name
            done
            """;

    private PrivateMachine machine;

    @Test
    void an_imported_crontab_does_what_cron_does() throws Exception {
        String crontab = crontab();
        List<String> names = Pattern.compile("(?m)(?<=probe )(?<!each probe )[a-z-]+")
                .matcher(crontab)
                .results()
                .map(name -> name.group())
                .toList();
        List<String> always =
                names.stream().filter(name -> !name.matches("(never|some)-.*")).toList();
        assertThat(always).hasSizeGreaterThanOrEqualTo(25).doesNotHaveDuplicates();

        try (PrivateMachine built = PrivateMachine.with("cron", "chmod", "chown", "ln")) {
            machine = built;
            install(crontab);
            machine.start("cron -f", "/root/cron.log");
            Ended imported = machine.run(IMPORT);
            assertThat(imported.status()).as(imported.err()).isZero();
            machine.start(AGENT, "/root/agent.log");
            List<String> unremarked = machine.run(IMPORT_CRON_D).out().lines().toList();

            // The first minute that both have in full decides, unless the machine is so busy that a line slips into the
            // next one.
            try {
                await().atMost(Duration.ofMinutes(4))
                        .pollInterval(Duration.ofSeconds(1))
                        .failFast(this::checkWhatNoLaterMinuteCures)
                        .untilAsserted(() -> compareLatestMinute(always));
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError(
                        read(machine.file("/root/cron.log")) + read(machine.file("/root/agent.log")), e);
            }
            checkWhatNoLaterMinuteCures();
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(
                            () -> assertThat(machine.file("/out/ran").toFile().list())
                                    .as("the files of cron.d that cron runs")
                                    .contains("Plain_1-a")
                                    .containsExactlyInAnyOrderElementsOf(unremarked));
            assertThat(imported.err()).contains("Asia/Kathmandu", "USER", "HIGHLANDER_", "without output");
        }
    }

    /** The test may pass the end of an hour or of a day, so each field has the next value too. */
    private String crontab() throws Exception {
        ZonedDateTime now = ZonedDateTime.now(ZoneId.of("Asia/Kathmandu"));
        int hourInUtc = now.withZoneSameInstant(ZoneOffset.UTC).getHour();
        int weekday = now.getDayOfWeek().getValue();
        return Files.readString(Path.of(getClass().getResource("crontab").toURI()))
                .replace("<local hours>", now.getHour() + "," + now.plusHours(1).getHour())
                .replace("<hours in UTC>", hourInUtc + "," + (hourInUtc + 1) % 24)
                .replace("<days>", now.getDayOfMonth() + "," + now.plusDays(1).getDayOfMonth())
                .replace("<weekdays>", weekday + "," + (weekday + 1) % 7)
                .replace("<other weekday>", Integer.toString((weekday + 3) % 7));
    }

    private void install(String crontab) throws Exception {
        machine.write("/usr/bin/probe", "rwxr-xr-x", PROBE);
        machine.write("/usr/bin/report", "rwxr-xr-x", "#!/bin/sh\necho of the system\n");
        machine.write("/usr/local/bin/report", "rwxr-xr-x", "#!/bin/sh\necho local\n");
        machine.write("/var/spool/cron/crontabs/app", "rw-------", crontab);
        Files.setAttribute(machine.file("/var/spool/cron/crontabs/app"), "unix:uid", 1500);
        assertThat(machine.run(CRON_D).err()).isEmpty();
        assertThat(machine.run("cd /home/app && echo Größe >orders.csv && touch Übersicht.csv")
                        .status())
                .isZero();
    }

    private void checkWhatNoLaterMinuteCures() throws IOException {
        assertThat(machine.hasEndedScript()).as("cron or the agent has ended").isFalse();
        assertThat(files(".*\\.never-.*")).as("lines that must not run").isEmpty();
    }

    private void compareLatestMinute(List<String> always) throws IOException {
        TreeSet<String> minutes = new TreeSet<>();
        files("\\d+\\.plain\\.cron").forEach(file -> minutes.add(part(file, 0)));
        assertThat(minutes).as("the minutes in which cron has run").isNotEmpty();
        Map<String, String> underCron = seen(minutes.last(), "cron");
        Map<String, String> underAgent = seen(minutes.last(), "agent");

        assertThat(underCron.keySet()).containsAll(always).containsAnyOf("some-even", "some-odd");
        assertThat(underAgent.keySet()).as("the lines of one minute").isEqualTo(underCron.keySet());
        underCron.forEach((name, seen) -> assertThat(
                        OF_AGENT.matcher(underAgent.get(name)).replaceAll(""))
                .as(name)
                .isEqualTo(seen));

        Set<String> ofCron = mails(false);
        assertThat(ofCron).hasSize(3).contains("[dba, ops@example.com] März");
        ofCron.add(SILENT_FAILURE);
        assertThat(mails(true))
                .as("the agent's mails, which have no accents of Latin-1")
                .containsExactlyInAnyOrderElementsOf(
                        ofCron.stream().map(mail -> mail.replace('ä', '\uFFFD')).toList());
    }

    /** Returns the surroundings that each line has seen, by its name. */
    private Map<String, String> seen(String minute, String side) throws IOException {
        Map<String, String> seen = new TreeMap<>();
        for (Path file : files(minute + "\\..*\\." + side)) {
            seen.put(part(file, 1), read(file));
        }
        return seen;
    }

    /** Each mail as its recipients and the line's output, or else the job's name. */
    private Set<String> mails(boolean ofAgent) throws IOException {
        Set<String> mails = new TreeSet<>();
        for (Path file : files(".*\\.mail")) {
            String mail = read(file);
            if (mail.contains("Subject: [highlander] ") == ofAgent) {
                List<String> to = Stream.of(
                                mail.lines().findFirst().orElseThrow().split("[ ,]", -1))
                        .filter(word -> !word.startsWith("-"))
                        .sorted()
                        .toList();
                String body = mail.split("\n\n", 2)[1];
                mails.add(to + " " + (ofAgent ? outputIn(body) : body.strip()));
            }
        }
        return mails;
    }

    /** The body of the agent's mail has the facts of the run, and then the output. */
    private static String outputIn(String body) {
        String text = new String(body.getBytes(ISO_8859_1), UTF_8);
        String output = text.split("\n\n", 2)[1].strip();
        assertThat(text.contains("not UTF-8")).as(text).isEqualTo(output.contains("\uFFFD"));
        return output.isEmpty() ? text.split(" ", 2)[0] : output;
    }

    private List<Path> files(String name) throws IOException {
        try (Stream<Path> files = Files.list(machine.file("/out"))) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .toList();
        }
    }

    private static String part(Path file, int index) {
        return file.getFileName().toString().split("\\.", -1)[index];
    }

    /** Reads each byte as one character. */
    private static String read(Path file) throws IOException {
        return Files.readString(file, ISO_8859_1);
    }
}
