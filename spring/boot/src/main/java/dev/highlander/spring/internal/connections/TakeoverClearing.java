package dev.highlander.spring.internal.connections;

import dev.highlander.internal.singleton.TermFence;
import dev.highlander.internal.thread.Daemons;
import dev.highlander.internal.thread.Untraced;
import dev.highlander.jdbc.internal.fence.ClearingPass;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Ends the transactions of earlier terms as soon as a term begins, because its work may take no connection until tomorrow. Each pool has
 * one thread for that, so it lends one connection at a time, and a silent database holds up no other. Nothing waits for these threads.
 */
final class TakeoverClearing implements Consumer<TermFence> {
    private static final Duration THREAD_IDLE_TIME = Duration.ofSeconds(1);

    private final ConfigurableListableBeanFactory beans;
    private final boolean isStrict;
    private final Batches newTerms;

    /** Only the thread of {@link #newTerms} uses this map. */
    private final IdentityHashMap<DataSource, Batches> ofPools = new IdentityHashMap<>();

    private volatile boolean isOpen;

    TakeoverClearing(ConfigurableListableBeanFactory beans, boolean isStrict) {
        this.isStrict = isStrict;
        this.beans = beans;
        this.newTerms = new Batches(this::passToPools);
    }

    @Override
    public void accept(TermFence term) {
        newTerms.add(List.of(term));
    }

    /** Call this when all beans exist. Until then, terms are only collected, because their pool may be missing or half configured. */
    void open() {
        isOpen = true;
        newTerms.add(List.of());
    }

    void close() {
        isOpen = false;
    }

    /** Only the strict fence starts a pool, because an application may want to connect late, or never. */
    private void passToPools(List<TermFence> terms) {
        terms.removeIf(term -> term.marks(isStrict).ofWork().isEmpty());
        if (terms.isEmpty()) {
            return;
        }
        for (DataSource each : FencedPools.started(beans, isStrict)) {
            ofPools.computeIfAbsent(each, pool -> new Batches(batch -> ClearingPass.run(pool, batch, isStrict)))
                    .add(terms);
        }
    }

    /** Gives its work all terms that have come since the previous call, and have not ended. */
    private final class Batches {
        private final BlockingQueue<TermFence> waiting = new LinkedBlockingQueue<>();
        private final Consumer<List<TermFence>> work;
        private final Executor thread = Daemons.pool(
                1,
                THREAD_IDLE_TIME,
                task -> Daemons.thread("highlander-fence", beans.getBeanClassLoader(), Untraced.of(task)));

        Batches(Consumer<List<TermFence>> work) {
            this.work = work;
        }

        void add(List<TermFence> terms) {
            waiting.addAll(terms);
            if (isOpen) {
                thread.execute(this::runBatch);
            }
        }

        private void runBatch() {
            List<TermFence> batch = new ArrayList<>();
            waiting.drainTo(batch);
            batch.removeIf(term -> !term.excludesSuccessor());
            if (isOpen && !batch.isEmpty()) {
                work.accept(batch);
            }
        }
    }
}
