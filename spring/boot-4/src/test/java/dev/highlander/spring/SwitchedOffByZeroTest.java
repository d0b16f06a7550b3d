package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.spring.internal.connections.TermConnections;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/**
 * An instance with {@code HIGHLANDER_ENABLED=0} once ran the singletons of production, because only the text {@code false} switched
 * them off.
 */
class SwitchedOffByZeroTest {
    private final ApplicationContextRunner application =
            Fakes.complete().withBean(FakeLocks.class, () -> FakeLocks.withLease(Time.system(), Lease.DEFAULT));

    @Test
    void each_word_for_false_switches_it_off() {
        for (String off : List.of("0", "no", "OFF", "false")) {
            application
                    .withPropertyValues("highlander.enabled=" + off)
                    .run(context -> assertThat(context)
                            .as(off)
                            .hasNotFailed()
                            .doesNotHaveBean(Highlander.class)
                            .doesNotHaveBean(ApplicationDatabases.class));
        }
    }

    @Test
    void each_word_for_true_leaves_it_on() {
        for (String on : List.of("1", "yes")) {
            application
                    .withPropertyValues("highlander.enabled=" + on)
                    .run(context -> assertThat(context)
                            .as(on)
                            .hasSingleBean(Highlander.class)
                            .hasSingleBean(ApplicationDatabases.class));
        }
    }

    @Test
    void connections_are_left_alone_for_each_word_for_false() {
        application
                .withPropertyValues("highlander.abort-connections=0")
                .run(context ->
                        assertThat(context).hasSingleBean(Highlander.class).doesNotHaveBean(TermConnections.class));
    }
}
