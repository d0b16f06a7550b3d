package dev.highlander.cli.guard;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Term;
import dev.highlander.internal.reservation.InternalTerm;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.lock.Subscription;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The deadline of a guard whose commands have reservations of different lengths. The lease is 100 minutes. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class SharedDeadlineTest {
    private final List<Guard> shares = new ArrayList<>();
    private final SharedGuard guard;
    private volatile long toldCentis;

    SharedDeadlineTest() throws IOException {
        Guard process = new Guard() {
            @Override
            public void order(String line) {
                if (line.startsWith("until ")) {
                    toldCentis = Long.parseLong(line.substring(6));
                }
            }
        };
        guard = new SharedGuard(
                process, new NestedEnclosures(cookie -> Enclosure.NONE, new SharedScan()), ofMinutes(10));
    }

    private final class Command implements Reserver {
        final Guard share = guard.share();
        volatile Duration left;
        Consumer<Duration> freeing = any -> {};

        Command(Duration first) throws IOException {
            left = first;
            shares.add(share);
            Term term = (Term) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {Term.class, InternalTerm.class},
                    (self, method, arguments) -> method.getName().equals("reserver") ? this : left);
            share.deadline(term, ofMinutes(10)).sendToGuard();
        }

        @Override
        public Subscription beforeFreeing(Consumer<Duration> listener) {
            freeing = listener;
            return () -> {};
        }
    }

    @AfterEach
    void closeAll() {
        shares.forEach(Guard::done);
        guard.close();
    }

    private Duration told() throws IOException {
        return Duration.ofMillis(10 * (toldCentis - Deadline.nowCentis()));
    }

    @Test
    void the_guard_has_the_shorter_deadline_before_the_key_is_freed() throws IOException {
        Command backup = new Command(ofHours(9));
        assertThat(told()).isGreaterThan(ofHours(8));

        backup.left = ofHours(1);
        backup.freeing.accept(backup.left);

        assertThat(told()).isLessThan(ofHours(1));
    }

    @Test
    void a_command_that_ignores_its_stop_is_killed_alone_before_the_guard_would_kill_all() throws IOException {
        Command backup = new Command(ofHours(9));
        Command stubborn = new Command(ofMinutes(24));

        assertThat(stubborn.share.failed()).succeedsWithin(ofMinutes(1));
        assertThat(told()).as("the deadline stays until it is dead").isLessThan(ofMinutes(15));
        stubborn.share.done();

        assertThat(told()).isGreaterThan(ofHours(8));
        assertThat(backup.share.failed()).isNotDone();
    }
}
