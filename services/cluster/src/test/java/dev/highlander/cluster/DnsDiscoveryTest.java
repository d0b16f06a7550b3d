package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jgroups.JChannel;
import org.jgroups.protocols.dns.DNSResolver;
import org.jgroups.util.TimeScheduler;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Java caches the answers of name servers. A cluster must not rely on them. */
class DnsDiscoveryTest {
    private static final String NAME = "relay.prod.svc";

    private final InetAddress here = InetAddress.getLoopbackAddress();
    private final Map<String, InetAddress[]> remembered = new HashMap<>();
    private InetAddress @Nullable [] present;

    /** Caches answers by the exact spelling of the name, failures included, as Java does. */
    private InetAddress[] lookUp(String name) throws UnknownHostException {
        assertThat(name).isEqualToIgnoringCase(NAME);
        InetAddress[] answer =
                remembered.computeIfAbsent(name, asked -> present == null ? new InetAddress[0] : present);
        if (answer.length == 0) {
            throw new UnknownHostException(name);
        }
        return answer;
    }

    @Test
    void a_name_is_asked_afresh_although_java_remembers_that_it_has_no_address() throws Exception {
        DnsDiscovery.FreshLookup afresh = new DnsDiscovery.FreshLookup(this::lookUp);
        assertThatThrownBy(() -> lookUp(NAME)).isInstanceOf(UnknownHostException.class);
        assertThatThrownBy(() -> afresh.addresses(NAME)).isInstanceOf(UnknownHostException.class);

        present = new InetAddress[] {here};

        assertThat(afresh.addresses(NAME)).containsExactly(here);
    }

    @Test
    void a_name_is_asked_afresh_although_java_remembers_its_addresses() throws Exception {
        DnsDiscovery.FreshLookup afresh = new DnsDiscovery.FreshLookup(this::lookUp);
        present = new InetAddress[] {here};
        assertThat(lookUp(NAME)).hasSize(1);
        assertThat(afresh.addresses(NAME)).hasSize(1);

        present = new InetAddress[] {here, here};

        assertThat(afresh.addresses(NAME)).hasSize(2);
    }

    @Test
    void a_hosts_file_that_tells_upper_and_lower_case_apart_is_asked_for_the_name_as_it_is_written() throws Exception {
        DnsDiscovery.FreshLookup afresh = new DnsDiscovery.FreshLookup(name -> {
            if (!name.equals("Relay")) {
                throw new UnknownHostException(name);
            }
            return new InetAddress[] {here};
        });

        assertThat(afresh.addresses("Relay")).containsExactly(here);
    }

    @Test
    void of_thousands_of_addresses_a_hundred_are_tried() {
        InetAddress[] all = IntStream.range(0, 8000).mapToObj(i -> here).toArray(InetAddress[]::new);
        DnsDiscovery names = new DnsDiscovery(
                List.of(new HostPort(NAME, 7800)),
                name -> all,
                found -> assertThat(found).hasSize(8000));

        assertThat(names.resolveIps("all", DNSResolver.DNSRecordType.SRV)).hasSize(100);
    }

    /** Debian gives the host's own name the address 127.0.1.1. Nodes that are bound to it never meet, so each would run a copy. */
    @Test
    void names_of_other_machines_do_not_show_that_a_node_with_a_loopback_address_is_alone() throws Exception {
        InetAddress own = InetAddress.getByName("127.0.1.1");
        InetAddress neighbour = InetAddress.getByName("127.0.0.2");
        InetAddress distant = InetAddress.getByName("192.0.2.1");

        assertThat(DnsDiscovery.lists(List.of(distant), own)).isEmpty();
        assertThat(DnsDiscovery.lists(List.of(distant, neighbour), own)).contains(false);
        assertThat(DnsDiscovery.lists(List.of(neighbour, own), own)).contains(true);
        assertThat(DnsDiscovery.lists(List.of(neighbour), distant)).contains(false);
    }

    @Test
    void each_number_has_a_spelling_of_its_own() {
        assertThat(DnsDiscovery.FreshLookup.spelled("10.relay-1.svc", 5)).isEqualTo("10.relay-1.SvC");
        assertThat(IntStream.range(0, 256).mapToObj(number -> DnsDiscovery.FreshLookup.spelled(NAME, number)))
                .doesNotHaveDuplicates();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A name server may not answer. A lookup on the timer thread would then stop the heartbeats and the detection of silent members. */
    @Test
    @Tag("thorough")
    void timers_go_on_while_a_name_is_looked_up() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch answers = new CountDownLatch(1);
        AtomicBoolean silent = new AtomicBoolean();
        int port = FreePorts.one();
        List<HostPort> names = List.of(new HostPort("nodes", port));
        DnsDiscovery dns = new DnsDiscovery(
                names,
                name -> {
                    if (silent.get()) {
                        asked.countDown();
                        awaitQuietly(answers);
                    }
                    return new InetAddress[] {here};
                },
                found -> {});
        try (JChannel channel =
                Stack.channel("node", Stack.tcp(here, port, 0, dns.discovery()), null, Loopback.FAST, problem -> {})) {
            channel.connect("names-" + UUID.randomUUID());
            silent.set(true);
            assertThat(asked.await(120, TimeUnit.SECONDS)).isTrue();
            CountDownLatch due = new CountDownLatch(1);
            TimeScheduler timer = channel.getProtocolStack().getTransport().getTimer();

            var _ = timer.schedule(due::countDown, 1, TimeUnit.MILLISECONDS, false);

            assertThat(due.await(120, TimeUnit.SECONDS)).isTrue();
        } finally {
            answers.countDown();
        }
    }
}
