package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.embedded.KubernetesProxy;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

/** The side of Kubernetes in reservations. The test of Redis has all that stores have in common. */
final class ReservationsTest extends Scene {
    @Test
    void a_run_outlasts_an_outage_while_its_successor_waits() throws Exception {
        Tenant tenant = server.newTenant();
        KubernetesProxy proxy = proxy();
        Highlander holder = connect("holder", proxy.url(tenant));
        Highlander standby = connect("standby", tenant.url());
        CountDownLatch began = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        List<String> events = new CopyOnWriteArrayList<>();
        holder.schedule("backup", Schedule.fixedRate(Duration.ofHours(1)), run -> {
            began.countDown();
            mayEnd.await();
            events.add("finished");
        });
        await().until(() -> began.getCount() == 0);
        standby.run("backup", term -> {
            events.add("successor");
            new CountDownLatch(1).await();
        });

        proxy.answer(request -> Optional.of(new Answer(503, "no healthy upstream")));
        await().until(() -> standby.locks()
                .holder(Key.of("backup"))
                .toCompletableFuture()
                .get()
                .filter(taken -> taken.node().equals("standby"))
                .isPresent());
        proxy.answer(request -> Optional.empty());
        await().until(() -> holder.locks().condition().isReached());
        mayEnd.countDown();

        await().until(() -> events.contains("successor"));
        assertThat(events).containsExactly("finished", "successor");
    }

    @Test
    void shared_and_numeric_keys_are_never_reserved() {
        Highlander node = connect("node", server.newTenant().url() + "&share=relay:leader");
        ReservationShelf shelf = ReservationShelf.of(node.locks()).orElseThrow();

        assertThat(shelf.covers(Key.of("backup"))).isTrue();
        assertThat(shelf.covers(Key.of("relay"))).isFalse();
        assertThat(shelf.covers(Key.parse("#1"))).isFalse();
    }

    @Test
    void the_marks_of_the_fence_have_the_namespace_of_the_leases() {
        Tenant tenant = server.newTenant();
        ReservationShelf shelf =
                ReservationShelf.of(connect("node", tenant.url()).locks()).orElseThrow();

        assertThat(shelf.scope().map(LockScope::place)).contains("kubernetes " + tenant.namespace());
    }
}
