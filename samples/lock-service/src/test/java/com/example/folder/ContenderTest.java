package com.example.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.example.folder.Contender.Phase;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.testkit.ManualTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract freezes no node, so these tests do. A contender that is not polled is frozen or dead. */
class ContenderTest {
    private static final Lease SHORT = Lease.of(Duration.ofSeconds(1));
    private static final Lease LONG = Lease.of(Duration.ofSeconds(4));

    private final ManualTime time = ManualTime.create();
    private Path root;

    @BeforeEach
    void createFolder(@TempDir Path temporary) throws IOException {
        root = Files.createDirectory(temporary.resolve("locks"));
    }

    @Test
    void a_holder_that_renews_keeps_its_key() throws IOException {
        Contender holder = holder(SHORT);
        Contender standby = contender(SHORT);

        for (int i = 0; i < 30; i++) {
            time.advance(Contender.POLL);
            holder.poll();
            standby.poll();
        }

        assertThat(standby.phase()).isEqualTo(Phase.WAITING);
        assertThat(holder.trust().deadBy()).isEqualTo(time.nanos() + SHORT.nanos());
    }

    @Test
    void a_holder_that_wakes_after_the_next_term_began_loses_its_key_and_gains_no_trust() throws IOException {
        Contender holder = holder(SHORT);
        long deadBy = holder.trust().deadBy();
        pollUntil(Phase.SETTLING, contender(SHORT));

        holder.poll();

        assertThat(holder.phase()).isEqualTo(Phase.LOST);
        assertThat(holder.trust().deadBy()).isEqualTo(deadBy);
    }

    @Test
    void a_takeover_waits_the_settle_of_the_old_holder_and_not_its_own() throws IOException {
        Contender holder = holder(LONG);
        Contender standby = contender(SHORT);

        long created = pollUntil(Phase.SETTLING, standby);
        long started = pollUntil(Phase.HOLDING, standby);

        assertThat(started - created).isEqualTo(LONG.settle());
        assertThat(standby.token()).isGreaterThan(holder.token());
    }

    @Test
    void a_term_that_ends_while_it_settles_does_not_shorten_the_wait() throws IOException {
        holder(LONG);
        Contender second = contender(SHORT);
        pollUntil(Phase.SETTLING, second);
        second.release();
        Contender third = contender(SHORT);

        long created = pollUntil(Phase.SETTLING, third);
        long started = pollUntil(Phase.HOLDING, third);

        assertThat(started - created).isEqualTo(LONG.settle());
    }

    @Test
    void a_released_key_is_held_again_at_once() throws IOException {
        holder(LONG).release();

        assertThat(holder(SHORT).token()).isEqualTo(2);
    }

    @Test
    void a_holder_gains_no_trust_while_the_folder_is_gone() throws IOException {
        Contender holder = holder(SHORT);
        long deadBy = holder.trust().deadBy();
        Files.move(root, root.resolveSibling("away"));
        time.advance(Contender.POLL);

        assertThatIOException().isThrownBy(holder::poll);
        assertThatIOException().isThrownBy(contender(SHORT)::poll);

        assertThat(holder.trust().deadBy()).isEqualTo(deadBy);
    }

    private Contender contender(Lease lease) {
        return new Contender(new Folder(root, Namespace.DEFAULT), Key.of("relay"), Node.named("node"), lease, time);
    }

    private Contender holder(Lease lease) throws IOException {
        Contender holder = contender(lease);
        holder.poll();
        assertThat(holder.phase()).isEqualTo(Phase.HOLDING);
        return holder;
    }

    /** Returns the time at which the phase was reached. */
    private long pollUntil(Phase wanted, Contender contender) throws IOException {
        for (int i = 0; i < 100 && contender.phase() != wanted; i++) {
            time.advance(Contender.POLL);
            contender.poll();
        }
        assertThat(contender.phase()).isEqualTo(wanted);
        return time.nanos();
    }
}
