package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/**
 * Two nodes of one machine had the ports 7800 and 7900, and no peers. Each searched eight ports from its own on, ran a copy,
 * and said nothing.
 */
class DistantPortsTest {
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
}
