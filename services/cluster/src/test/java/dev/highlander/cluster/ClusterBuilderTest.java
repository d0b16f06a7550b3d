package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** The settings that the builder refuses, and the ports where a node without peers searches for others. */
class ClusterBuilderTest {
    private static String expected(String own) {
        return ClusterLocks.builder().expected(HostPort.parse("address", own));
    }

    @Test
    void a_node_of_any_port_searches_the_ports_that_are_tried_by_default() {
        assertThat(ClusterBuilder.searchedPorts(new HostPort("localhost", 7900)))
                .hasSize(16)
                .contains(
                        new HostPort("localhost", 7901),
                        new HostPort("localhost", 7800),
                        new HostPort("localhost", 7807));
    }

    @Test
    void the_last_port_has_none_after_it() {
        assertThat(ClusterBuilder.searchedPorts(new HostPort("localhost", 65_535)))
                .hasSize(9);
    }

    @Test
    void a_node_that_others_may_not_find_says_where_it_has_searched() {
        assertThat(expected("127.0.0.1:7900")).isEqualTo("127.0.0.1:7900 to 7907 and localhost:7800 to 7807");
        assertThat(expected("127.0.0.1:7807")).as("found by all others").isNull();
    }

    @Test
    void a_node_beyond_loopback_must_state_its_quorum() {
        ClusterBuilder open = ClusterLocks.builder()
                .bind("192.0.2.1:7800")
                .peers("192.0.2.1:7800")
                .insecure();

        assertThatThrownBy(() -> open.join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("quorum", "2 of 3", "0");
        assertThat(open.quorum(0).guarantee()).isEqualTo(ClusterLocks.builder().guarantee());
    }

    @Test
    void an_unresolved_variable_is_refused_in_a_name_and_as_the_whole_secret() {
        assertThatThrownBy(() -> ClusterLocks.builder().join("$(STAGE)")).hasMessageContaining("$(STAGE)");
        assertThatThrownBy(() -> ClusterLocks.builder()
                        .namespace(new Namespace("${STAGE}"))
                        .join("c"))
                .hasMessageContaining("${STAGE}");
        assertThatThrownBy(
                        () -> ClusterLocks.builder().secret("${CLUSTER_SECRET}").join("c"))
                .hasMessageContaining("guess");
    }

    @Test
    void settings_that_contradict_each_other_are_refused_at_once() {
        assertThatThrownBy(() -> ClusterLocks.builder().bind("0.0.0.0:7800").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("0.0.0.0:7800");
        assertThatThrownBy(() -> ClusterLocks.builder().bind("192.0.2.1:7800").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("secret");
        assertThatThrownBy(() -> ClusterLocks.builder().dns("nodes").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("bind(");
        assertThatThrownBy(() -> ClusterLocks.builder()
                        .bind("127.0.0.1:7800")
                        .dns("nodes")
                        .peers("127.0.0.1:7801")
                        .join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one of");
        assertThatThrownBy(() -> ClusterLocks.builder().peers("10.0.0.1:7800").join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("bind(");
        assertThatThrownBy(() -> ClusterLocks.builder()
                        .lease(Lease.of(Duration.ofSeconds(30)))
                        .join("c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quorum");
        assertThatThrownBy(() -> ClusterLocks.builder().peers("host:port"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("host:port");
        assertThatThrownBy(() -> ClusterLocks.builder().peers(Collections.nCopies(8000, "127.0.0.1:7801")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("8000")
                .hasMessageContaining("100");
        assertThatThrownBy(() -> ClusterLocks.builder().quorum(1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ClusterLocks.builder().secret("short")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ClusterLocks.join(" ")).isInstanceOf(IllegalArgumentException.class);
    }
}
