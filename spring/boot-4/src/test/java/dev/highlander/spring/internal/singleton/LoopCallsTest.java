package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.spring.Refusals;
import dev.highlander.supervisor.Restart;
import jakarta.annotation.PostConstruct;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** ShedLock locks any call of a method. With {@code @ClusterSingleton} in its place, the method is a loop, and the call is unguarded. */
@Tag("slow")
class LoopCallsTest {
    private static final String RARELY = "0 0 0 29 2 *";

    @TestFactory
    Stream<DynamicTest> a_schedule_that_certainly_calls_a_loop_is_refused() {
        return Stream.of(Direct.class, InTry.class, WithOwnKey.class, InOwnBean.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(),
                        () -> Refusals.assertRefused(application(each), "tick() of the bean", "has @Scheduled")));
    }

    @TestFactory
    Stream<DynamicTest> any_other_call_by_a_schedule_or_at_the_start_gets_a_warning() {
        return Stream.of(
                        ThroughInterface.class,
                        OtherImplementation.class,
                        Conditional.class,
                        InCatch.class,
                        InSwitch.class,
                        ThroughHelper.class,
                        ByReference.class,
                        SwitchedOff.class,
                        NotRestarted.class,
                        AfterConstruction.class,
                        AfterProperties.class,
                        InitMethod.class,
                        Runner.class,
                        RunnerAsLambda.class,
                        ListensByParameter.class,
                        ListensByAttribute.class,
                        ListensByInterface.class,
                        OfWholeBean.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(),
                        () -> assertThat(warnings(application(each)))
                                .singleElement()
                                .asString()
                                .containsPattern(
                                        "The method (send|run) of .* also called by the .* method \\w+\\(\\)")));
    }

    @Test
    void a_schedule_that_may_call_another_bean_or_does_not_run_is_not_refused() {
        assertThat(warnings(application(ThroughInterface.class).withBean("other", Sender.class, () -> () -> {})))
                .hasSize(1);
        assertThat(warnings(withoutScheduling(Direct.class))).hasSize(1);
    }

    @TestFactory
    Stream<DynamicTest> nothing_is_said_of_other_calls() {
        return Stream.of(CallsNamesake.class, ListensToClose.class)
                .map(each -> DynamicTest.dynamicTest(
                        each.getSimpleName(),
                        () -> assertThat(warnings(application(each))).isEmpty()));
    }

    @Test
    void only_the_first_return_of_a_loop_is_explained() throws InterruptedException {
        Ran ran = new Ran();
        try (Log log = Log.of("dev.highlander")) {
            Fakes.granted()
                    .withPropertyValues("highlander.backoff.first=1ms")
                    .withBean("returns", Returns.class, () -> new Returns(ran))
                    .run(context -> {
                        assertThat(List.of(ran.next(), ran.next(), ran.next())).containsOnly("ran");
                        log.awaits("no @Scheduled");
                    });

            assertThat(log.all())
                    .filteredOn(line -> line.contains("\"returns\"") && line.contains("no @Scheduled"))
                    .hasSize(1);
        }
    }

    /** No search finds a call that a {@code TaskScheduler} or a {@code SchedulingConfigurer} makes. */
    @Test
    void the_first_return_of_a_method_or_a_runnable_bean_warns_of_other_schedulers() {
        for (Class<?> loop : List.of(Returns.class, Report.class)) {
            try (Log log = Log.of("dev.highlander")) {
                Fakes.granted()
                        .withUserConfiguration(Ran.class, loop)
                        .run(context -> assertThat(log.awaits("no @Scheduled"))
                                .contains("TaskScheduler", "every instance", "highlander.schedule"));
            }
        }
    }

    @ClusterSingleton("report")
    static class Report implements Runnable {
        @Override
        public void run() {}
    }

    private static ApplicationContextRunner application(Class<?> caller) {
        return withoutScheduling(caller).withUserConfiguration(Scheduling.class);
    }

    private static ApplicationContextRunner withoutScheduling(Class<?> caller) {
        return Fakes.granted().withBean("mails", Mails.class).withUserConfiguration(caller);
    }

    private static List<String> warnings(ApplicationContextRunner application) {
        try (Log log = Log.of("dev.highlander.spring")) {
            application.run(context -> assertThat(context).hasNotFailed());
            return log.all().stream().filter(line -> line.contains("called by")).toList();
        }
    }

    @EnableScheduling
    static class Scheduling {}

    record Returns(Ran ran) {
        @ClusterSingleton("returns")
        void once() {
            ran.tell("ran");
        }
    }

    interface Sender {
        void send();
    }

    static class Mails implements Sender {
        @Override
        @ClusterSingleton("mails")
        public void send() {}
    }

    abstract static class Caller {
        @Autowired
        @SuppressWarnings("NullAway.Init")
        Mails mails;
    }

    static class Direct extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            mails.send();
        }
    }

    record ThroughInterface(Sender mails) {
        @Scheduled(cron = RARELY)
        void tick() {
            mails.send();
        }
    }

    static class OtherImplementation extends Caller {
        private final Sender report = new OtherSender();

        record OtherSender() implements Sender {
            @Override
            public void send() {}
        }

        @Scheduled(cron = RARELY)
        void tick() {
            report.send();
        }
    }

    static class InTry extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            try {
                mails.send();
            } finally {
                Thread.onSpinWait();
            }
        }
    }

    static class WithOwnKey extends Caller {
        @Scheduled(cron = RARELY)
        @ClusterSingleton("tick")
        void tick() {
            mails.send();
        }
    }

    static class InOwnBean {
        @Scheduled(cron = RARELY)
        void tick() {
            send();
        }

        @ClusterSingleton("own")
        void send() {}
    }

    static class Conditional extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            if (Boolean.getBoolean("send")) {
                mails.send();
            }
        }
    }

    static class InCatch extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            try {
                throw new IllegalStateException();
            } catch (IllegalStateException e) {
                mails.send();
            }
        }
    }

    static class InSwitch extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            switch (Integer.getInteger("send", 0)) {
                case 1 -> mails.send();
                default -> {}
            }
        }
    }

    static class ThroughHelper extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            List.of(1).forEach(any -> help());
        }

        private void help() {
            mails.send();
        }
    }

    static class ByReference extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            List.of(mails).forEach(Mails::send);
        }
    }

    static class SwitchedOff extends Caller {
        @Scheduled(cron = "${mails.cron:-}")
        void tick() {
            mails.send();
        }
    }

    static class NotRestarted {
        @Scheduled(cron = RARELY)
        void tick() {
            send();
        }

        @ClusterSingleton(value = "own", restart = Restart.NEVER)
        void send() {}
    }

    static class AfterConstruction extends Caller {
        @PostConstruct
        void load() {
            mails.send();
        }
    }

    static class AfterProperties extends Caller implements InitializingBean {
        @Override
        public void afterPropertiesSet() {
            mails.send();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class InitMethod {
        record Loader(Mails mails) {
            void load() {
                mails.send();
            }
        }

        @Bean(initMethod = "load")
        Loader loader(Mails mails) {
            return new Loader(mails);
        }
    }

    static class Runner extends Caller implements ApplicationRunner {
        @Override
        public void run(ApplicationArguments arguments) {
            mails.send();
        }
    }

    @Configuration
    static class RunnerAsLambda {
        @Bean
        CommandLineRunner load(Mails mails) {
            return arguments -> mails.send();
        }
    }

    static class ListensByParameter extends Caller {
        @EventListener
        void load(ContextRefreshedEvent event) {
            mails.send();
        }
    }

    static class ListensByAttribute extends Caller {
        @EventListener(ApplicationReadyEvent.class)
        void load() {
            mails.send();
        }
    }

    static class ListensByInterface extends Caller implements ApplicationListener<ApplicationReadyEvent> {
        @Override
        public void onApplicationEvent(ApplicationReadyEvent event) {
            mails.send();
        }
    }

    @ClusterSingleton("whole")
    static class OfWholeBean implements Runnable {
        @PostConstruct
        void load() {
            run();
        }

        @Override
        public void run() {}
    }

    static class CallsNamesake extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            send();
        }

        void send() {}
    }

    static class ListensToClose extends Caller {
        @EventListener
        void flush(ContextClosedEvent event) {
            mails.send();
        }
    }
}
