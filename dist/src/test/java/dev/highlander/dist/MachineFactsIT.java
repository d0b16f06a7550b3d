package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.dist.Packaged.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command finds the machine's zone, locale, encoding, users, homes and Java by itself. Other tests hand these facts in. */
@EnabledOnOs(OS.LINUX)
@Tag("thorough")
class MachineFactsIT {
    private static final String PLAIN_JAVA = "java -XX:TieredStopAtLevel=1 -jar /opt/highlander/lib/highlander.jar";

    private static PrivateMachine machine;

    @BeforeAll
    static void build() throws Exception {
        machine = PrivateMachine.with();
    }

    @AfterAll
    static void remove() {
        if (machine != null) {
            machine.close();
        }
    }

    /** Runs an agent until its log has {@code awaited}, stops it, and returns that log. */
    private static Ended agent(String command, String jobs, String awaited) throws Exception {
        machine.write("/etc/jobs.yaml", "rw-------", "defaults: {user: app}\njobs:\n" + jobs.indent(2));
        return machine.run("""
                rm -rf /tmp/* /out/*
                %s agent --locks file:/tmp/locks /etc/jobs.yaml >/tmp/log 2>&1 &
                until grep -qsE "%s" /tmp/log || ! kill -0 $!; do sleep 0.2; done
                kill $!; wait $!; status=$?
                cat /tmp/log; exit $status
                """.formatted(command, awaited));
    }

    @Test
    void the_log_has_the_zone_of_localtime_although_another_file_names_utc() throws Exception {
        Ended ended = machine.run("highlander run -v --locks file:/tmp/locks --key k -- date +%:z");

        assertThat(ended.out()).isEqualTo("+05:45\n");
        assertThat(ended.err()).containsPattern("\\.\\d{3}\\+05:45 INFO");
    }

    @Test
    void a_command_gets_its_words_and_its_locale_although_a_part_of_that_is_missing() throws Exception {
        Ended ended = machine.run("""
                export LANG=C.UTF-8 LC_TIME=nl_NL.UTF-8
                highlander run --locks file:/tmp/locks --key k -- sh -c 'echo Ü $LC_TIME ${LC_ALL-none}'
                """);

        assertThat(ended.out()).as(ended.err()).isEqualTo("Ü nl_NL.UTF-8 none\n");
    }

    @Test
    void a_command_in_latin_1_gets_its_bytes() throws Exception {
        Ended ended = machine.run("""
                LANG=de_DE.ISO-8859-1 highlander run --locks file:/tmp/locks --key k -- echo "$(printf '\\334')" | od -An -tx1
                """);

        assertThat(ended.out()).as(ended.err()).isEqualTo(" dc 0a\n");
    }

    @Test
    void a_hook_that_the_locale_would_change_is_refused() throws Exception {
        machine.write("/etc/hook", "rw-------", "on-change=echo €*\n");

        Ended ended = machine.run(
                "LANG=de_DE.ISO-8859-1 highlander run --config /etc/hook --locks file:/tmp/locks --key k -- ls");

        assertThat(ended.status()).as(ended.err()).isEqualTo(64);
        assertThat(ended.err()).contains("on-change", "LC_ALL");
    }

    /** Java's default character set is UTF-8 in every locale. */
    @Test
    void an_awaited_line_may_have_a_character_that_the_locale_lacks() throws Exception {
        machine.write("/etc/ready", "rw-------", "ready-when=line:€\n");

        Ended ended = machine.run("""
                export LANG=de_DE.ISO-8859-1 HIGHLANDER_JAVA_OPTIONS=-Dfile.encoding=UTF-8
                highlander run --config /etc/ready --locks file:/tmp/locks --key k -- cat /etc/ready
                """);

        assertThat(ended.status()).as(ended.err()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=de_DE.ISO-8859-1", "LANG=C.UTF-8 LC_TIME=nl_NL.UTF-8"})
    void no_locale_changes_a_command_a_hook_a_path_or_a_variable(String locale) throws Exception {
        machine.run("mkdir -p /home/Büro; echo B=ä >/home/Büro/€");

        Ended log = agent(locale + " highlander", """
                größe:
                  shell: echo Ü€ $A $B $PWD $HIGHLANDER_KEY >/out/seen; exit 1
                  on-failure: echo ß€ >>/out/seen; echo hook has ended
                  every: 1d
                  working-directory: /home/Büro
                  environment: {A: grün}
                  environment-file: /home/Büro/€
                """, "hook has ended|[1-9] that can't run");

        assertThat(machine.file("/out/seen")).as(log.out()).exists();
        assertThat(Files.readString(machine.file("/out/seen"))).isEqualTo("Ü€ grün ä /home/Büro größe\nß€\n");
    }

    @Test
    void without_the_launcher_the_import_keeps_all_characters_and_a_job_that_would_change_is_refused()
            throws Exception {
        Ended ended = machine.run("""
                export LANG=de_DE.ISO-8859-1
                printf '%s\\n' '@daily rm Ü*' '@daily ls' | JAVA agent --import --user app - 2>/dev/null >/etc/cron.yaml
                echo '  hook: {shell: ls, every: 1d, on-failure: echo €}' >>/etc/cron.yaml
                cat /etc/cron.yaml
                JAVA agent --check /etc/cron.yaml >/dev/null
                """.replace("JAVA", PLAIN_JAVA));

        assertThat(ended.out()).contains("rm Ü*");
        assertThat(ended.status()).isEqualTo(64);
        assertThat(ended.err().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains(" rm can't run", "C.UTF-8"),
                        line -> assertThat(line).contains(" hook can't run"));
    }

    @Test
    void a_user_without_a_name_can_import_and_run_a_crontab() throws Exception {
        Ended ended = machine.run("""
                nameless() { setpriv --reuid 1000770000 --regid 0 --clear-groups highlander agent "$@"; }
                echo '@daily ls' | nameless --import - >/etc/nameless.yaml && nameless --check /etc/nameless.yaml
                """);

        assertThat(ended.status()).as(ended.err()).isZero();
        assertThat(ended.out()).contains("as 1000770000");
        assertThat(machine.file("/etc/nameless.yaml")).content().doesNotContain("mail-to");
    }

    @Test
    void the_import_avoids_a_closed_home_and_the_check_names_it_and_an_expired_account() throws Exception {
        Ended ended = machine.run("""
                printf '@daily %s\\n' 'closed ls' 'gone date' 'app id' |
                  highlander agent --import --crontab-format system - 2>/dev/null >/etc/cron.yaml
                echo '  by-hand: {shell: ls, every: 1d, user: closed}' >>/etc/cron.yaml
                highlander agent --check /etc/cron.yaml
                """);

        assertThat(machine.file("/etc/cron.yaml")).content().containsOnlyOnce("working-directory: /\n");
        assertThat(ended.status()).isEqualTo(64);
        assertThat(ended.err().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains(" date ", "expired"),
                        line -> assertThat(line).contains(" by-hand ", "/home/closed"));
    }

    @Test
    void a_java_with_the_modules_of_the_manual_stops_its_jobs_in_order() throws Exception {
        String modules = Files.readString(Path.of("../docs/platforms.md"))
                .replaceFirst("(?s).*--add-modules ([\\w.,]+).*", "$1");

        Ended log = agentWith(modules);

        assertThat(log.status()).as(log.out()).isZero();
        assertThat(log.out()).contains("relay: has ended in order").doesNotContain("jdk.unsupported");
    }

    @Test
    void a_java_that_cannot_catch_signals_names_the_missing_module() throws Exception {
        assertThat(agentWith("java.se").out()).contains("jdk.unsupported").doesNotContain("nohup");
    }

    private static Ended agentWith(String modules) throws Exception {
        return agent("HIGHLANDER_JAVA_OPTIONS=--limit-modules=" + modules + " highlander", """
                relay:
                  shell: trap 'echo has ended in order; exit' TERM; echo is up; while sleep 0.2 || true; do true; done
                  restart: always
                  grace: 1m
                """, "relay: is up");
    }
}
