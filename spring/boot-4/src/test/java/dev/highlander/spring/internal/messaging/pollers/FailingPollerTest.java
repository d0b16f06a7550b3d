package dev.highlander.spring.internal.messaging.pollers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.request.Trouble;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.LeaderRoles;
import dev.highlander.spring.LocksHealth;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.scheduling.support.PeriodicTrigger;

/** The outcome of each poll reaches the singleton's trouble. {@code FailureSeriesTest} has the rule that judges them. */
@Tag("thorough")
class FailingPollerTest {
    private enum Poll {
        SOURCE_FAILS,
        HANDLER_FAILS,
        COMMIT_FAILS,
        HANDLED,
        EMPTY
    }

    private final Script script = new Script();

    @Test
    void the_failures_of_a_source_count_until_a_message_is_handled_or_three_polls_find_nothing() {
        application(Flow.class, Duration.ofMillis(5)).run(context -> {
            assertThat(after(context, Poll.EMPTY)).isEmpty();

            Trouble trouble = after(context, Poll.SOURCE_FAILS, Poll.EMPTY, Poll.SOURCE_FAILS)
                    .orElseThrow();
            assertThat(trouble.kind()).isEqualTo(Trouble.Kind.WORK_FAILED);
            assertThat(trouble.text())
                    .contains(" 2 ", IOException.class.getName())
                    .doesNotContain("secret");

            assertThat(after(context, Poll.EMPTY, Poll.EMPTY))
                    .as("skipped polls don't count")
                    .isPresent();
            assertThat(after(context, Poll.EMPTY)).isEmpty();
            assertThat(after(context, Poll.SOURCE_FAILS, Poll.HANDLED)).isEmpty();
        });
    }

    @Test
    void empty_polls_alone_do_not_end_the_failures_of_a_handler_or_of_its_commit() {
        application(Flow.class, Duration.ofMillis(5)).run(context -> {
            for (Poll failure : List.of(Poll.HANDLER_FAILS, Poll.COMMIT_FAILS)) {
                assertThat(after(context, failure, Poll.EMPTY, Poll.EMPTY, Poll.EMPTY)
                                .map(Trouble::kind))
                        .contains(Trouble.Kind.WORK_FAILED);
                assertThat(after(context, Poll.HANDLED)).isEmpty();
            }
        });
    }

    @Test
    void one_failure_of_an_hourly_poller_is_a_problem_of_the_health_in_a_flow_and_in_a_role() {
        for (Class<?> form : List.of(Flow.class, InRole.class)) {
            script.polls.add(Poll.SOURCE_FAILS);
            application(form, Duration.ofHours(1)).run(context -> {
                LocksHealth health = context.getBean(LocksHealth.class);
                await().atMost(Duration.ofMinutes(2))
                        .until(() -> troubleIn(context).isPresent());

                assertThat(String.valueOf(health.report().details().get("problems")))
                        .contains("orders", IOException.class.getName());
                assertThat(health.report().up()).isTrue();
            });
        }
    }

    @Test
    void the_interval_of_a_cron_trigger_is_the_time_between_its_ticks() {
        assertThat(intervalOf(new CronTrigger("@hourly"))).isEqualTo(Duration.ofHours(1));
        assertThat(intervalOf(new CronTrigger("0 0,5 3 * * *"))).isEqualTo(Duration.ofMinutes(5));
        assertThat(intervalOf(new CronTrigger("0 0 0 30 2 *"))).isZero();
        assertThat(intervalOf(context -> null)).isZero();
    }

    private static Duration intervalOf(Trigger trigger) {
        SourcePollingChannelAdapter adapter = new SourcePollingChannelAdapter();
        adapter.setTrigger(trigger);
        return new PollerSettings(adapter).interval();
    }

    /** Returns the trouble once these polls and three skipped ones are over. */
    private Optional<Trouble> after(ApplicationContext context, Poll... polls) {
        script.polls.addAll(List.of(polls));
        await().atMost(Duration.ofMinutes(2)).until(script.polls::isEmpty);
        int before = script.skipped.get();
        await().atMost(Duration.ofMinutes(2))
                .until(() -> script.skipped.get() > before + 3
                        && context.getBean(Highlander.class).singletons().get(0).isRunning());
        return troubleIn(context);
    }

    private static Optional<Trouble> troubleIn(ApplicationContext context) {
        return NodeHealth.troubleOf(
                context.getBean(Highlander.class).singletons().get(0));
    }

    private ApplicationContextRunner application(Class<?> form, Duration interval) {
        return Fakes.complete()
                .withPropertyValues("highlander.when-stuck=report")
                .withBean(
                        FakeLocks.class,
                        () -> FakeLocks.withoutLease(Time.system()).automatic())
                .withBean(Script.class, () -> script)
                .withBean(Trigger.class, () -> new PeriodicTrigger(interval))
                .withUserConfiguration(form);
    }

    /** Skips all polls while it has none to play. */
    static final class Script {
        final Queue<Poll> polls = new ConcurrentLinkedQueue<>();
        final AtomicInteger skipped = new AtomicInteger();

        IntegrationFlow flow(Trigger trigger, String role) {
            MethodInterceptor skipping = this::skipIfOver;
            return IntegrationFlow.fromSupplier(
                            () -> failIf(Poll.SOURCE_FAILS, polls.remove()),
                            adapter -> adapter.role(role)
                                    .autoStartup(false)
                                    .poller(poller -> poller.trigger(trigger).advice(skipping)))
                    .handle(message -> failIf(Poll.HANDLER_FAILS, (Poll) message.getPayload()))
                    .get();
        }

        private Object skipIfOver(MethodInvocation poll) throws Throwable {
            if (polls.isEmpty()) {
                skipped.incrementAndGet();
                return null;
            }
            Poll next = polls.element();
            Object message = poll.proceed();
            failIf(Poll.COMMIT_FAILS, next);
            return message;
        }

        private static Poll failIf(Poll failing, Poll poll) {
            if (poll == failing) {
                throw new UncheckedIOException(new IOException("secret"));
            }
            return poll == Poll.EMPTY ? null : poll;
        }
    }

    @EnableIntegration
    static class Flow {
        @Bean
        @ClusterSingleton("orders")
        IntegrationFlow orders(Script script, Trigger trigger) {
            return script.flow(trigger, "none");
        }
    }

    @EnableIntegration
    static class InRole {
        @Bean
        ChildSpec leader(LeaderRoles roles) {
            return roles.role("orders");
        }

        @Bean
        IntegrationFlow orders(Script script, Trigger trigger) {
            return script.flow(trigger, "orders");
        }
    }
}
