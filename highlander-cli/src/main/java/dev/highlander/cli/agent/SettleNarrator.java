package dev.highlander.cli.agent;

import dev.highlander.Highlander;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.cli.log.Narrator;
import dev.highlander.internal.request.Sentences;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** Reports the wait before a start, in one line for all keys that begin to settle together. */
final class SettleNarrator implements SingletonListener {

    /** The settle after a clean handover is shorter, and gets no line. */
    private static final Duration BRIEF = Duration.ofSeconds(1);

    private final Narrator narrator;
    private final Highlander highlander;
    private final AtomicBoolean isDue = new AtomicBoolean();

    SettleNarrator(Narrator narrator, Highlander highlander) {
        this.narrator = narrator;
        this.highlander = highlander;
    }

    @Override
    public void changed(Transition change) {
        if (change.to() == State.SETTLING && !isDue.getAndSet(true)) {
            narrator.after(BRIEF, this::report);
        }
    }

    private void report() {
        isDue.set(false);
        Map<String, Long> seconds = new TreeMap<>();
        highlander
                .singletons()
                .forEach(each -> each.settling()
                        .filter(rest -> !rest.isZero())
                        .ifPresent(rest -> seconds.put(each.key().toString(), rest.toSeconds() + 1)));
        if (!seconds.isEmpty()) {
            narrator.info("waiting up to " + Collections.max(seconds.values()) + " s before starting "
                    + Sentences.list(List.copyOf(seconds.keySet()))
                    + ", since an earlier holder's command may still run");
        }
    }
}
