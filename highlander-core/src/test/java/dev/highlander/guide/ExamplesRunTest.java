package dev.highlander.guide;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.Term;
import dev.highlander.TermTask;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.Supervisor;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples of the manual. {@code proof/manual} checks that the pages show the classes of this package. */
@Tag("slow")
class ExamplesRunTest {
    @TempDir
    Path directory;

    @Test
    void the_mail_app_runs_its_singletons() throws Exception {
        try (Locks locks = LocalLocks.open(directory);
                Supervisor app = MailApp.children(Highlander.with(locks)).start()) {
            assertThat(app.countChildren().active()).isEqualTo(3);
            assertThat(Highlander.find("mail-relay").orElseThrow().awaitRunning(Duration.ofMinutes(2)))
                    .isTrue();
            assertThat(Highlander.find("imports").orElseThrow().awaitRunning(Duration.ofMinutes(2)))
                    .isTrue();
        }
    }

    @Test
    void the_tree_of_imports_ends_with_its_significant_child() throws Exception {
        ChildSpec fetch = ChildSpec.task("fetch", () -> {});
        ChildSpec store = ChildSpec.task("store", () -> new CountDownLatch(1).await());
        try (Supervisor imports = Imports.tree(fetch, store).start()) {
            assertThat(imports.ended().toCompletableFuture().get(120, TimeUnit.SECONDS))
                    .isEqualTo(Exit.completed());
        }
    }

    @Test
    void the_receiver_accepts_orders_only_while_its_tree_runs() throws Exception {
        OrderReceiver receiver = new OrderReceiver();
        ChildSpec shop = ChildSpec.tree("shop", Supervisor.oneForOne(ChildSpec.component("orders", () -> receiver)));
        try (Locks locks = LocalLocks.open(directory);
                Singleton singleton = Highlander.with(locks).start(shop)) {
            assertThat(singleton.awaitRunning(Duration.ofMinutes(2))).isTrue();
            assertThat(receiver.accept("tea")).isTrue();
        }
        assertThat(receiver.accept("tea")).isFalse();
    }

    @Test
    void the_relay_client_finds_the_address_on_another_node() throws Exception {
        try (Locks here = LocalLocks.open(directory);
                Locks there = LocalLocks.open(directory);
                Singleton relay = Highlander.with(there)
                        .address(URI.create("http://10.0.0.5:8080"))
                        .run("mail-relay", term -> new CountDownLatch(1).await());
                RelayClient client = new RelayClient(Highlander.with(here))) {
            assertThat(relay.key()).hasToString("mail-relay");
            assertThat(client.queue()).isEqualTo(URI.create("http://10.0.0.5:8080/queue"));
        }
    }

    @Test
    void jobs_share_a_key_and_a_run_knows_its_term() throws Exception {
        CompletableFuture<Optional<Term>> current = new CompletableFuture<>();
        try (Highlander highlander = Highlander.connect(directory.toUri().toString())) {
            Singleton billing = Billing.start(highlander, run -> {}, run -> current.complete(Term.current()));

            assertThat(current.get(60, TimeUnit.SECONDS)).isPresent().isEqualTo(billing.term());
            assertThat(billing.jobs()).extracting(JobStatus::name).containsExactly("invoices", "prices");
        }
    }

    @Test
    @SuppressWarnings("try") // nobody calls the jobs
    void placed_jobs_run_on_a_worker_only() throws Exception {
        BlockingQueue<String> started = new LinkedBlockingQueue<>();
        TermTask job = term -> {
            started.add(term.node());
            new CountDownLatch(1).await();
        };
        try (Locks web = open("web-2");
                Locks worker = open("web-3");
                Jobs here = new Jobs(web, false, job, job)) {
            Singleton relay = Highlander.find("mail-relay").orElseThrow();
            assertThat(relay.isCandidate()).isFalse();

            try (Jobs there = new Jobs(worker, true, job, job)) {
                assertThat(started.poll(60, TimeUnit.SECONDS)).isEqualTo("web-3");
                assertThat(started.poll(60, TimeUnit.SECONDS)).isEqualTo("web-3");
                assertThat(relay.term()).isEmpty();
            }
        }
        assertThat(started).isEmpty();
    }

    private Locks open(String name) {
        return LocalLocks.builder().directory(directory).node(Node.named(name)).open();
    }
}
