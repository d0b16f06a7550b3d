package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.Hold;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.LockId;
import dev.highlander.postgres.internal.protocol.PostgresProtocol;
import dev.highlander.postgres.internal.schema.Channels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** On a real server, a standby counts its settle from the holder's last heartbeat, if that was announced. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("thorough")
final class AnnouncedHeartbeatsTest {
    private static final Key KEY = Key.of("relay");
    private static final Lease LEASE = Nodes.LEASE;

    private final Nodes nodes = new Nodes();
    private final List<Claims> claims = new ArrayList<>();

    @AfterEach
    void close() {
        claims.forEach(Claims::end);
        nodes.close();
    }

    private Claims claim(PostgresLocks locks) {
        claims.add(new Claims(locks, KEY));
        return claims.get(claims.size() - 1);
    }

    /** The message of an earlier holder saves the first settle. */
    private Hold start(PostgresLocks locks) throws Exception {
        Nodes.awaitReady(locks);
        nodes.execute("notify " + Channels.channel(nodes.namespace) + ", 'clean "
                + LockId.of(KEY, nodes.namespace).wire() + " 1'");
        return claim(locks).awaitStartable();
    }

    /** Cuts the holder off until the server ends its session. Returns the time from the end of its lease to the next start. */
    private Duration gapAfterCut(UnaryOperator<PostgresLocks.Builder> ofHolder) throws Exception {
        try (SilentProxy proxy = new SilentProxy(nodes.server.port())) {
            String url = nodes.server.url().replace(":" + nodes.server.port(), ":" + proxy.port());
            PostgresLocks holder =
                    nodes.open(ofHolder.apply(nodes.builder("a").lease(LEASE).url(url)));
            Hold first = start(holder);
            PostgresLocks standby = nodes.open("b");
            Claims next = claim(standby);
            Nodes.awaitReady(standby);
            CountDownLatch checks = new CountDownLatch(3);
            holder.listenToChecks(check -> checks.countDown());
            assertThat(checks.await(Nodes.TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();

            proxy.fallSilent();

            return Duration.ofNanos(next.awaitGrant().startNotBefore() - first.deadBy());
        }
    }

    /** Without announcements the gap is at least 1.35 leases: the server's timeout and a settle, less the lease. */
    @Test
    void a_standby_that_came_later_settles_while_the_server_waits_for_a_holder_that_is_cut_off() throws Exception {
        assertThat(gapAfterCut(holder -> holder))
                .isBetween(Duration.ofNanos(LEASE.settle() - LEASE.nanos()), LEASE.length());
    }

    @Test
    void a_standby_settles_in_full_after_a_holder_with_quiet_heartbeats() throws Exception {
        assertThat(gapAfterCut(PostgresLocks.Builder::quietHeartbeats)).isGreaterThan(Duration.ofNanos(LEASE.settle()));
    }

    @Test
    void a_holder_is_quiet_while_its_namespace_is_large() throws Exception {
        try (Notifications heard = new Notifications(nodes)) {
            Hold hold = start(nodes.open("a"));
            heard.skipTo("beat");

            for (int i = 0; i < PostgresProtocol.MAX_ANNOUNCING_NODES; i++) {
                nodes.open("standby-" + i);
            }
            heard.skipTo("quiet");

            nodes.opened().close();
            heard.skipTo("run \\S+ " + hold.token() + " 8000 beats");
            heard.skipTo("beat");
        }
    }
}
