package dev.highlander.spring.internal.singleton;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Request;
import dev.highlander.spring.ClusterSingleton;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.spring.Ran;
import dev.highlander.spring.Refusals;
import dev.highlander.supervisor.Restart;
import jakarta.annotation.PostConstruct;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.TestComponent;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.PostMapping;

/** ShedLock locks any call of a method. With {@code @ClusterSingleton} in its place, the call is unguarded, and a method without a schedule is a loop. */
@Tag("slow")
class DirectCallsTest {
    private static final String RARELY = "0 0 0 29 2 *";

    private static Stream<DynamicTest> each(Consumer<Class<?>> check, Class<?>... callers) {
        return Stream.of(callers).map(each -> DynamicTest.dynamicTest(each.getSimpleName(), () -> check.accept(each)));
    }

    @TestFactory
    Stream<DynamicTest> a_certain_call_of_a_loop_is_refused() {
        return each(
                caller -> Refusals.assertRefused(application(caller), "also called by the method", "has @Scheduled"),
                Direct.class,
                WithOwnKey.class,
                InOwnBean.class,
                ThroughInterface.class,
                Conditional.class,
                ThroughHelper.class,
                ByReference.class,
                SwitchedOff.class,
                AfterConstruction.class,
                LoopInLambda.class,
                ListensToClose.class,
                OfWholeBean.class);
    }

    @TestFactory
    Stream<DynamicTest> a_schedule_gets_a_warning_if_its_call_may_be_meant() {
        return each(
                caller -> assertThat(warnings(application(caller)))
                        .singleElement()
                        .asString()
                        .containsPattern("The method send of .* also called by the method tick\\(\\)"),
                UnknownReceiver.class,
                NotRestarted.class);
    }

    @TestFactory
    Stream<DynamicTest> nothing_is_said_of_other_calls() {
        return each(
                caller -> assertThat(warnings(application(caller))).isEmpty(),
                CallsNamesake.class,
                OtherImplementation.class,
                Recursive.class,
                WithMain.class,
                SharedBody.class,
                OfTests.class);
    }

    @TestFactory
    Stream<DynamicTest> a_certain_call_of_a_job_is_refused() {
        return each(
                caller -> Refusals.assertRefused(
                        withJob(MailsJob.class, caller),
                        "The method send of the bean \"mails\" is a @ClusterSingleton job",
                        "Request.runNow(\"mails\", \"send\")"),
                Direct.class,
                WithOwnKey.class,
                ThroughInterface.class,
                ThroughHelper.class,
                ByReference.class,
                ListensToClose.class,
                LazyButton.class,
                ProvidedButton.class,
                LookedUpButton.class,
                ThroughStaticHelper.class,
                ButtonAtStartToo.class);
    }

    @TestFactory
    Stream<DynamicTest> a_job_may_be_called_at_the_start_or_by_a_test() {
        return each(
                caller -> assertThat(warnings(withJob(MailsJob.class, caller))).isEmpty(),
                AfterConstruction.class,
                HelpersOfStart.class,
                AfterProperties.class,
                InitMethod.class,
                Runner.class,
                RunnerAsLambda.class,
                ListensByParameter.class,
                ListensByAttribute.class,
                ListensByInterface.class,
                OfTests.class);
    }

    @TestFactory
    Stream<DynamicTest> a_call_that_may_not_reach_a_job_is_not_refused() {
        return each(
                caller -> assertThat(warnings(withJob(MailsJob.class, caller))).isEmpty(),
                CallsNamesake.class,
                OtherImplementation.class,
                UnknownReceiver.class);
    }

    @TestFactory
    Stream<DynamicTest> a_job_may_be_called_if_shedlock_locks_it_or_its_schedule_is_off() {
        return each(
                job -> assertThat(warnings(withJob(job.asSubclass(Sender.class), ThroughInterface.class)))
                        .isEmpty(),
                LockedJob.class,
                JobThatIsOff.class);
    }

    @TestFactory
    Stream<DynamicTest> a_decorator_that_nobody_calls_is_no_caller() {
        return each(
                decorator -> {
                    assertThat(warnings(withJob(MailsJob.class, decorator))).isEmpty();
                    assertThat(warnings(application(decorator))).isEmpty();
                },
                Decorator.class,
                DecoratorBySuperclass.class,
                TwoDecorators.class);
    }

    @TestFactory
    Stream<DynamicTest> a_call_through_a_decorator_is_refused() {
        return each(
                decorator -> {
                    String caller = "the method tick()";
                    Refusals.assertRefused(
                            withJob(MailsJob.class, decorator).withUserConfiguration(ThroughInterface.class),
                            caller,
                            "Request.runNow(\"mails\", \"send\")");
                    Refusals.assertRefused(
                            application(decorator).withUserConfiguration(ThroughInterface.class),
                            caller,
                            "has @Scheduled");
                },
                Decorator.class,
                DecoratorBySuperclass.class,
                TwoDecorators.class);
    }

    @Test
    void a_decorator_may_be_a_lambda() {
        ApplicationContextRunner decorated = withJob(MailsJob.class, DecoratorAsLambda.class);

        assertThat(warnings(decorated)).isEmpty();
        Refusals.assertRefused(
                decorated.withUserConfiguration(ThroughInterface.class), "the method tick()", "Request.runNow");
    }

    @TestFactory
    Stream<DynamicTest> a_decorator_that_spring_calls_or_that_calls_itself_is_refused() {
        return each(
                decorator -> Refusals.assertRefused(withJob(MailsJob.class, decorator), "\"mails\"", "Request.runNow"),
                ScheduledDecorator.class,
                DecoratorAsController.class,
                DecoratorWithButton.class,
                WithoutCommonType.class);
    }

    @Test
    void only_the_annotated_one_of_two_beans_of_a_class_counts() {
        ApplicationContextRunner two = Fakes.granted().withUserConfiguration(Scheduling.class, TwoBeans.class);

        assertThat(warnings(two.withUserConfiguration(CallsPlain.class))).isEmpty();
        Refusals.assertRefused(two.withUserConfiguration(CallsKeyed.class), "\"keyed\"", "Request.runNow");
    }

    @Test
    void the_remedies_for_a_job_work() {
        withJob(MailsJob.class, RemediedButton.class).run(context -> {
            Highlander highlander = context.getBean(Highlander.class);
            assertThat(highlander.singletons().get(0).awaitRunning(Duration.ofMinutes(1)))
                    .isTrue();

            context.getBean(RemediedButton.class).press();

            await().atMost(Duration.ofMinutes(1))
                    .until(() -> context.getBean(MailsJob.class).sent.get() == 2);
        });
    }

    private static ApplicationContextRunner withJob(Class<? extends Sender> job, Class<?> caller) {
        return Fakes.granted().withBean("mails", job).withUserConfiguration(Scheduling.class, caller);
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
        return withJob(MailsLoop.class, caller);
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

    abstract static class Mails implements Sender {}

    static class MailsLoop extends Mails {
        @Override
        @ClusterSingleton("mails")
        public void send() {}
    }

    static class MailsJob extends Mails {
        final AtomicInteger sent = new AtomicInteger();

        @Override
        @Scheduled(cron = RARELY)
        @ClusterSingleton("mails")
        public void send() {
            sendAll();
        }

        void sendAll() {
            sent.incrementAndGet();
        }

        void ownButton() {
            send();
        }
    }

    static class LockedJob implements Sender {
        @Override
        @Scheduled(cron = RARELY)
        @SchedulerLock(name = "mails")
        @ClusterSingleton("mails")
        public void send() {}
    }

    static class JobThatIsOff implements Sender {
        @Override
        @Scheduled(cron = "-")
        @ClusterSingleton("mails")
        public void send() {}
    }

    @Primary
    record Decorator(Mails mails) implements Sender {
        @Override
        @CacheEvict("mails")
        public void send() {
            mails.send();
        }
    }

    @Primary
    static class DecoratorBySuperclass extends Mails {
        private final Mails next;

        DecoratorBySuperclass(@Qualifier("mails") Mails next) {
            this.next = next;
        }

        @Override
        public void send() {
            next.send();
        }
    }

    static class DecoratorAsLambda {
        @Bean
        @Primary
        Sender decorator(MailsJob mails) {
            return mails::send;
        }
    }

    static class TwoDecorators {
        record Forwarder(Sender next) implements Sender {
            @Override
            public void send() {
                next.send();
            }
        }

        @Bean
        @Primary
        Sender outer(@Qualifier("inner") Sender inner) {
            return new Forwarder(inner);
        }

        @Bean
        Sender inner(Mails mails) {
            return new Forwarder(mails);
        }
    }

    record ScheduledDecorator(Mails mails) implements Sender {
        @Override
        @Scheduled(cron = RARELY)
        public void send() {
            mails.send();
        }
    }

    record DecoratorAsController(Mails mails) implements Sender {
        @Override
        @PostMapping("/send")
        public void send() {
            mails.send();
        }
    }

    record DecoratorWithButton(Mails mails) implements Sender {
        @Override
        public void send() {
            mails.send();
        }

        void press() {
            send();
        }
    }

    record WithoutCommonType(Mails mails) {
        void send() {
            mails.send();
        }
    }

    record LazyButton(@Lazy Sender mails) {
        void press() {
            mails.send();
        }
    }

    record ProvidedButton(ObjectProvider<MailsJob> mails) {
        void press() {
            mails.getObject().send();
        }
    }

    record LookedUpButton(ApplicationContext context) {
        void press() {
            context.getBean(MailsJob.class).send();
        }
    }

    static class ButtonAtStartToo extends Caller {
        @PostConstruct
        void load() {
            press();
        }

        @EventListener(String.class)
        void press() {
            mails.send();
        }
    }

    record RemediedButton(MailsJob mails, Highlander highlander) {
        void press() throws InterruptedException {
            mails.sendAll();
            assertThat(highlander.request(Request.runNow("mails", "send")).succeeded())
                    .isTrue();
        }
    }

    static class Reminders {
        @Scheduled(cron = RARELY)
        void send() {}
    }

    static class TwoBeans {
        @Bean
        @ClusterSingleton("keyed")
        Reminders keyed() {
            return new Reminders();
        }

        @Bean
        Reminders plain() {
            return new Reminders();
        }
    }

    record CallsPlain(
            @Qualifier("keyed") Reminders keyed,
            @Qualifier("plain") Reminders plain) {
        void press() {
            plain.send();
        }
    }

    record CallsKeyed(
            @Qualifier("keyed") Reminders keyed,
            @Qualifier("plain") Reminders plain) {
        void press() {
            keyed.send();
        }
    }

    @TestComponent
    static class OfTests extends Caller {
        void step() {
            mails.send();
        }
    }

    static class UnknownReceiver extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            Sender chosen = Boolean.getBoolean("send") ? mails : () -> {};
            chosen.send();
        }
    }

    @Configuration
    static class LoopInLambda {
        @Bean
        CommandLineRunner load(MailsLoop mails) {
            return arguments -> mails.send();
        }
    }

    static class Recursive {
        @ClusterSingleton("own")
        void relay() {
            if (Boolean.getBoolean("again")) {
                retry();
            }
        }

        private void retry() {
            relay();
        }
    }

    static class SharedBody {
        @ClusterSingleton("own")
        void relay() {
            step();
        }

        @Scheduled(cron = RARELY)
        void tick() {
            step();
        }

        void step() {}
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

    static class ThroughHelper extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            List.of(1).forEach(any -> help());
        }

        private void help() {
            mails.send();
        }
    }

    static class ThroughStaticHelper extends Caller {
        void press() {
            help((MailsJob) mails);
        }

        private static void help(MailsJob job) {
            job.send();
        }
    }

    static class HelpersOfStart extends Caller {
        @PostConstruct
        void load() {
            help((MailsJob) mails);
            new Runnable() {
                @Override
                public void run() {
                    helpInnerClass();
                }
            }.run();
        }

        static void help(MailsJob job) {
            job.send();
        }

        private void helpInnerClass() {
            mails.send();
        }
    }

    static class WithMain {
        public static void main(String[] args) {
            new WithMain().relay();
        }

        @ClusterSingleton("own")
        void relay() {}
    }

    static class ByReference extends Caller {
        @Scheduled(cron = RARELY)
        void tick() {
            Thread _ = new Thread(mails::send);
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
        CommandLineRunner load(MailsJob mails) {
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
