package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.cli.Wrapper;
import dev.highlander.cli.guard.Tree;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
class DaemonsTest extends Agents {
    @Test
    void a_daemon_has_its_own_surroundings_and_keeps_highlander_run_waiting() throws Exception {
        Files.writeString(directory.resolve("relay.env"), "FROM_FILE='a b'\n");
        write("""
                relay:
                  shell: echo "$HIGHLANDER_KEY|$GIVEN|$FROM_FILE|$SECRET$HIGHLANDER_LOCAL|$PWD"; echo oops >&2; cat; exec sleep 600
                  restart: always
                  environment: {GIVEN: no}
                  environment-file: DIR/relay.env
                  working-directory: DIR
                """);
        Wrapper agent = agent("a");
        agent.awaitOut("relay: oops");
        assertThat(agent.out()).containsExactly("relay: relay|no|a b||" + directory, "relay: oops");
        Wrapper run = highlander("run", "--key", "relay", "--", "echo", "next");
        run.awaitErr("standing by");

        agent.signal("TERM");

        assertThat(agent.await()).isZero();
        assertThat(run.await()).isZero();
        assertThat(run.out()).containsExactly("next");
    }

    @Test
    void a_reload_changes_what_has_changed_and_a_broken_file_changes_nothing() throws Exception {
        String stays = "stays: {shell: 'echo $$; exec sleep 600', restart: always}\n";
        write(
                stays
                        + "changes: {shell: 'echo old $$; exec sleep 600', restart: always}\ngoes: {shell: 'echo $$; exec sleep 600', restart: always}\n");
        Wrapper agent = agent("a", "--http", "0");
        ProcessHandle staying = processOf(agent.awaitOut("stays: "));
        ProcessHandle old = processOf(agent.awaitOut("changes: old"));
        ProcessHandle going = processOf(agent.awaitOut("goes: "));

        write(stays + "changes: {shel: sleep 600}\n");
        agent.signal("HUP");
        agent.awaitErr("refused");
        assertThat(agent.err()).anyMatch(line -> line.contains("jobs.yaml:4") && line.contains("shell"));
        assertThat(get(agent, "/health")).contains("\"healthy\":true", "refused");
        assertThat(List.of(staying, old, going)).allMatch(Tree::lives);

        write(
                stays
                        + "changes: {shell: 'echo new $$; exec sleep 600', restart: always}\nabsent: {command: [no-such-program], restart: always}\n");
        agent.signal("HUP");
        agent.awaitOut("changes: new");
        going.onExit().get(2, TimeUnit.MINUTES);

        assertThat(Tree.lives(old)).isFalse();
        assertThat(Tree.lives(staying)).isTrue();
        assertThat(agent.awaitErr("absent: ")).contains("no-such-program");
        assertThat(get(agent, "/metrics"))
                .contains("highlander_agent_file_errors 0.0", "highlander_agent_unfit_jobs 1.0");

        write("stays: {command: [DIR/later], restart: always}\n");
        agent.signal("HUP");
        agent.awaitErr("1 job: 0 new or changed");
        eventually(() -> assertThat(askHere("status")).contains("old version kept"));
        assertThat(Tree.lives(staying)).isTrue();

        Path draft = Files.writeString(directory.resolve("draft"), "#!/bin/sh\necho installed; exec sleep 600\n");
        Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rwx------"));
        Files.move(draft, directory.resolve("later"));
        agent.awaitOut("stays: installed");
        assertThat(Tree.lives(staying)).isFalse();
    }

    @Test
    void a_job_that_floods_or_kills_its_group_harms_no_other() throws Exception {
        write("""
                flood: {command: ['yes'], restart: always}
                killer: {shell: 'kill 0', backoff: 100ms, restart: always}
                quiet: {shell: 'echo up $$; until [ -e DIR/go ]; do sleep 0.1; done; echo heard; exec sleep 600', restart: always}
                """);
        String slowReader = "while read -r line; do if [ \"$line\" != 'flood: y' ]; then echo \"$line\";"
                + " elif ((++n % 1000 == 0)); then sleep 0.2; fi; done";
        Wrapper agent = agentBy(List.of("bash", "-c", "exec \"$@\" > >(" + slowReader + ")", "-"), "a");
        ProcessHandle quiet = processOf(agent.awaitOut("quiet: up"));
        agent.awaitErr("left out");
        agent.awaitErr("status 143");

        Files.createFile(directory.resolve("go"));

        agent.awaitOut("quiet: heard");
        assertThat(Tree.lives(quiet)).isTrue();
        assertThat(ask("logs", "flood", "--output-directory", outputOf("a")).length())
                .isBetween(65_000, 65_536);
    }

    @Test
    void the_check_names_what_this_machine_lacks() throws Exception {
        write("""
                good: {shell: 'true', schedule: '@daily'}
                homeless: {shell: 'true', working-directory: DIR/none, restart: always}
                stranger: {shell: 'true', user: no-such-user, restart: always}
                """);

        Wrapper check =
                highlander("agent", "--check", directory.resolve("jobs.yaml").toString());

        assertThat(check.await()).isEqualTo(64);
        assertThat(check.out()).anyMatch(line -> line.contains("good"));
        assertThat(check.err()).hasSize(2);
        assertThat(check.err().get(0)).contains("jobs.yaml:4: homeless", directory + "/none");
        assertThat(check.err().get(1)).contains("jobs.yaml:5: stranger", "no-such-user");

        Files.setPosixFilePermissions(Path.of(jobFile()), PosixFilePermissions.fromString("rw-rw-rw-"));
        Wrapper text = startBy(List.of("sh", "-c", "exec \"$@\" <\"$0\"", jobFile()), "agent", "--check", "-");
        assertThat(text.await()).as("%s", text).isZero();
    }

    @Test
    void a_reload_below_a_link_reads_the_release_that_the_link_now_names() throws Exception {
        for (String release : List.of("first", "second")) {
            write("relay: {shell: 'echo " + release + "; exec sleep 600', restart: always}");
            Path folder = Files.createDirectory(
                    directory.resolve(release),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            Files.move(Path.of(jobFile()), folder.resolve("jobs.yaml"));
        }
        Path current = Files.createSymbolicLink(directory.resolve("current"), Path.of("first"));
        List<String> shell = new ArrayList<>(List.of("sh", "-c", "cd \"$0\" && exec \"$@\"", current.toString()));
        shell.addAll(WITH_HUP);
        Wrapper agent = startBy(shell, "agent", "--output-directory", outputOf("a"), "jobs.yaml");
        agent.awaitOut("relay: first");

        Files.delete(current);
        Files.createSymbolicLink(current, Path.of("second"));
        agent.signal("HUP");

        assertThat(agent.awaitOut("relay: second")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 0s, 0", "10s, 1d, 0", "9s, 0, 64", "2d, 0, 64", "60, 0, 64", "0, 9s, 64", "0, 2d, 64"})
    void the_check_compares_each_outlast_with_the_lease(String ofJob, String ofNode, int status) throws Exception {
        write("backup: {shell: 'true', every: 1h, outlast: " + ofJob + "}");

        askHere(status, "agent", "--check", "--outlast", ofNode, jobFile());
    }

    @Test
    void root_accepts_the_file_of_a_config_map() throws Exception {
        assumeTrue(new ProcessBuilder("sh", "-c", "unshare -m true").start().waitFor() == 0, "This user can't mount.");
        write("report: {shell: 'true', every: 1h}");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        String mount = "mount --bind \"$0\" \"$0\" && mount -o remount,bind,%s \"$0\" && exec \"$@\"";

        for (String mode : List.of("ro", "rw")) {
            Wrapper check = startBy(
                    List.of("unshare", "-m", "sh", "-c", mount.formatted(mode), directory.toString()),
                    "agent",
                    "--check",
                    jobFile());
            assertThat(check.await()).as("%s", check).isEqualTo(mode.equals("ro") ? 0 : 64);
        }
    }
}
