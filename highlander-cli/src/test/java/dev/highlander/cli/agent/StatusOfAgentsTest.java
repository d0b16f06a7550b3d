package dev.highlander.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cli.InProcess;
import dev.highlander.cli.Wrapper;
import dev.highlander.internal.files.LocalJobRecords;
import dev.highlander.internal.shared.KeyShelf;
import dev.highlander.lock.Namespace;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("thorough")
@Execution(ExecutionMode.CONCURRENT)
class StatusOfAgentsTest extends Agents {
    private static final String SELDOM = "schedule: '0 0 29 2 *'";
    private static final String STAYS = "stays: {shell: 'true', " + SELDOM + "}\n";

    private void awaitStatus(Consumer<String> check) {
        eventually(() -> check.accept(askHere("status")));
    }

    private void awaitKeyRecord(String pattern) {
        KeyShelf shelf = new LocalJobRecords(directory.resolve("locks"), Namespace.DEFAULT, UUID.randomUUID(), true);
        eventually(() -> assertThat(shelf.readKeyRecords().toString()).containsPattern(pattern));
    }

    @Test
    void the_status_has_every_job_and_the_differences_of_living_agents() throws Exception {
        String common = STAYS + """
                nowhere: {command: [secret-program], restart: always}
                once: {shell: 'exit 3', restart: never}
                """;
        write(common + "backup: {shell: 'echo 1', " + SELDOM + "}\nold: {shell: 'true', " + SELDOM + "}");
        Wrapper a = agent("a");
        a.awaitErr("the job file has");
        write(common + "backup: {shell: 'echo 2', " + SELDOM + "}");
        Wrapper b = agent("b");
        b.awaitErr("the job file has");
        write("broken: {}");
        b.signal("HUP");

        awaitStatus(status -> assertThat(status)
                .contains(
                        "stays idle",
                        "nowhere unfit",
                        "once ended",
                        "b has refused its job file",
                        "old: It is missing from the job file of b.",
                        "backup: The job files differ: it has one version on a; another on b.",
                        "nowhere: On a, b, it can't run, because its program is missing",
                        "once: On a, b, it has ended with status 3, and will not be restarted",
                        "-02-29T00:00:00Z"));
        eventually(() -> assertThat(askHere("status", "--json"))
                .contains("\"missingOn\" : [ \"b\" ]")
                .doesNotContain("secret-program"));

        eventually(() -> assertThat(askHere(1, "status", "--check"))
                .contains("problem: nowhere:")
                .doesNotContain("TOKEN"));

        eventually(() -> askHere("drain", "b"));
        askHere(1, "forget", "--node", "a");
        b.signal("KILL");
        awaitStatus(status -> assertThat(status)
                .contains("backup idle a")
                .doesNotContain("another on", "missing from the job file", "refused"));

        awaitStatus(status -> assertThat(status).contains("no standby is left", "Drained: b"));
        askHere(1, "forget", "--node", "typo");
        askHere(64, "forget", "stays", "--node", "b");
        InProcess.output(Map.of("HIGHLANDER_NODE", "b"), 64, "forget", "--locks", "file:" + directory.resolve("locks"));
        eventually(() -> askHere("forget", "--node", "b"));
        assertThat(askHere("status")).doesNotContain("no standby is left", "Drained");
    }

    @Test
    void a_job_that_has_left_the_file_is_not_due_any_more_but_that_of_a_dead_agent_is() throws Exception {
        String later = "later: {shell: 'true', " + SELDOM + "}\n";
        write(STAYS + later + "goes: {shell: 'true', " + SELDOM + "}\nturns: {shell: 'true', " + SELDOM + "}");
        Wrapper a = agent("a", "--http", "0");
        awaitStatus(status -> assertThat(status).contains("goes idle", "turns idle", "later idle", "stays idle"));

        write(STAYS + later + "turns: {shell: 'exec sleep 600', restart: always}");
        a.signal("HUP");
        awaitStatus(status ->
                assertThat(status).contains("later idle", "turns held").doesNotContain("goes", "turns -"));
        assertThat(get(a, "/metrics").lines().filter(line -> line.startsWith("highlander_job_overdue")))
                .hasSize(2);
        eventually(() -> askHere(0, "status", "--check"));
        assertThat(askHere(69, "status", "--check", "--key", "typo")).contains("No keys found");
        assertThat(askHere("history")).contains("stays").doesNotContain("goes", "turns");
        assertThat(askHere("history", "--key", "goes")).contains("goes - - - - removed");

        awaitKeyRecord("turns [1-9]\\d* OPEN");
        a.signal("TERM");
        assertThat(a.await()).isZero();
        awaitKeyRecord("turns \\d+ STOPPED");
        write(STAYS);
        Wrapper again = agent("a");
        awaitStatus(status -> assertThat(status).contains("stays idle").doesNotContain("later"));

        awaitKeyRecord("turns \\d+ REMOVED");
        again.signal("KILL");
        again.await();
        write("other: {shell: 'true', " + SELDOM + "}");
        Wrapper b = agent("b");
        awaitStatus(status -> assertThat(status).contains("other idle b"));
        assertThat(askHere("history")).containsPattern("stays - - - \\d+-02-29T");
        assertThat(askHere("status")).contains("stays missing").doesNotContain("turns");

        eventually(() -> askHere("forget", "stays"));
        eventually(() -> assertThat(askHere("status", "--check")).doesNotContain("stays"));

        awaitKeyRecord("other [1-9]\\d* OPEN b ");
        b.signal("KILL");
        b.await();
        Wrapper c = agent("c"); // it replaces b, so b is not missed as a standby
        awaitKeyRecord("^(?!.* OPEN b ).*other [1-9]\\d* OPEN c ");

        write("unfit: {command: [secret-program], " + SELDOM + "}");
        c.signal("HUP");
        awaitKeyRecord("other \\d+ REMOVED c ");
        awaitStatus(status -> assertThat(status).doesNotContain("other"));
        askHere(1, "forget", "--node", "c"); // it is alive, although it claims no key
    }

    @Test
    void a_job_that_a_living_agent_waits_for_is_not_to_be_forgotten_with_a_dead_one() throws Exception {
        write(STAYS);
        Wrapper a = agent("a");
        awaitStatus(status -> assertThat(status).contains("stays idle a"));
        awaitKeyRecord("stays [1-9]\\d* OPEN a ");
        eventually(() -> askHere("pause", "stays"));
        agent("b");
        awaitKeyRecord("stays 0 OPEN b ");
        a.kill();
        a.await();

        assertThat(askHere("forget", "--node", "a")).doesNotContain("highlander forget");
    }
}
