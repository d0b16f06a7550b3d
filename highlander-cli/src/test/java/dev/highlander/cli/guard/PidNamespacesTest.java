package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
class PidNamespacesTest {
    /** Two threads may kill. The second one finds no first process, but the key must be kept until that process has ended. */
    @Test
    void a_second_kill_does_not_forget_the_first_process() throws Exception {
        Machine.assumeMeans(GuardChoice.NAMESPACE);
        Enclosure namespace = PidNamespaces.open(System.getenv()).enclose("test");
        Process outside = namespace.start(new ProcessBuilder("sh", "-c", "echo up; exec sleep 1000"));
        assertThat(outside.inputReader().readLine()).isEqualTo("up");

        namespace.kill();
        while (outside.isAlive()) {
            namespace.kill();
        }

        assertThat(namespace.members()).hasSize(1);
    }

    @Test
    void the_first_process_is_known_even_if_the_guard_kills_its_parent() throws Exception {
        Machine.assumeMeans(GuardChoice.NAMESPACE);
        Enclosure namespace = PidNamespaces.open(System.getenv()).enclose("test");
        Process outside = namespace.start(new ProcessBuilder("sh", "-c", "echo up; exec sleep 1000"));
        assertThat(outside.inputReader().readLine()).isEqualTo("up");
        namespace.recordProcesses();

        outside.destroyForcibly().waitFor();

        assertThat(namespace.members()).hasSize(1);
    }
}
