package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class NodeTest {
    @Test
    void this_process_is_named_after_its_host_and_pid() {
        Node node = Node.here();
        assertThat(node.name()).endsWith(":" + ProcessHandle.current().pid());
        assertThat(node.name().getBytes(StandardCharsets.UTF_8)).hasSizeBetween(2, Node.MAX_BYTES);
    }

    @Test
    void two_runs_of_one_name_are_two_nodes() {
        assertThat(Node.named("a")).isNotEqualTo(Node.named("a"));
    }

    @Test
    void a_bad_name_is_refused_with_its_remedy() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Node.named(""))
                .withMessageContainingAll("node name", "empty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Node.named("x".repeat(64)))
                .withMessage("The node name \"xxxxxxxxxxxxxxxxxxxx...\" has 64 bytes. Use at most 63 bytes of UTF-8.");
        assertThat(Node.named("x".repeat(63)).name()).hasSize(63);
    }

    @Test
    void a_bad_namespace_is_refused_with_its_remedy() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Namespace("\t"))
                .withMessageContainingAll("namespace", "empty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Namespace("a\nb"))
                .withMessageContainingAll("namespace", "U+000A", "position 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Namespace("x".repeat(201)))
                .withMessageContaining("has 201 bytes. Use at most 200 bytes");
        assertThat(new Namespace("x".repeat(200)).name()).hasSize(200);
    }

    @Test
    void a_host_name_is_cut_and_kept_printable() {
        assertThat(Names.cut("höst\nname", 63)).isEqualTo("h_st_name");
        assertThat(Names.cut("mail-relay-7d9f8b6c5d-x2k4q", 20)).isEqualTo("mail-rela..c5d-x2k4q");
        assertThat(Names.cut("abc", 3)).isEqualTo("abc");
    }
}
