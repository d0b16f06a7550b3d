package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.SingletonListener;
import dev.highlander.State;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.internal.health.NodeHealth;
import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.Trouble;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Loss;
import dev.highlander.spring.LocksHealth;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.messaging.Receivers;
import dev.highlander.spring.internal.messaging.listeners.Listeners;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Tests an annotated listener on each real broker. Each instance has fake locks of its own, so the test decides who holds the key. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.SYSTEM_OUT)
abstract class ListenerContract {
    static final Key ORDERS = Key.of("orders");
    static final int BACKLOG = 30;

    private final List<Instance> instances = new ArrayList<>();
    String queue;

    abstract Broker broker();

    /** Has a singleton with the id "orders" that listens to {@code ${queue}}. */
    abstract Class<?> singleton();

    /** Has a listener of {@code ${other}} that is not a singleton. */
    abstract Class<?> ordinary();

    abstract Lifecycle container(Instance instance);

    /** Makes the container drop a message whose handler fails, if it can. */
    abstract void discardFailures(Lifecycle container);

    abstract void useTransactions(Lifecycle container, PlatformTransactionManager transactions);

    boolean acknowledgesAfterCommit() {
        return true;
    }

    @BeforeEach
    void fillQueue() throws Exception {
        queue = broker().backlog(BACKLOG);
    }

    @AfterEach
    void closeInstances() {
        for (Instance instance : instances) {
            instance.handler.mayGoOn.countDown();
            instance.context.close();
        }
    }

    @Test
    void only_other_listeners_run_on_a_standby_or_if_highlander_is_off() throws Exception {
        for (String enabled : List.of("true", "false")) {
            Instance standby = start(
                    List.of(singleton(), ordinary()), "other=" + broker().backlog(1), "highlander.enabled=" + enabled);
            assertThat(container(standby).isRunning()).isFalse();
            soon().until(() -> !standby.handler.handled.isEmpty());

            standby.context.stop();
            standby.context.start();

            assertThat(container(standby).isRunning()).isFalse();
            assertThat(standby.handler.handled).containsOnly(0);
        }
    }

    @Test
    void an_application_may_generate_the_names_of_its_beans() {
        Instance instance = start(new SpringApplicationBuilder(Application.class, singleton())
                .beanNameGenerator((bean, all) -> "own." + bean.getBeanClassName()));

        instance.grant();

        soon().until(() -> instance.handler.handled.size() == BACKLOG);
    }

    @Test
    void the_key_leaves_after_the_message_in_hand_and_the_successor_gets_the_rest() {
        assertHandover(singleton(), 4);
    }

    final void assertHandover(Class<?> listener, int firstOfSuccessor, String... properties) {
        Instance first = start(List.of(listener), properties);
        first.handler.holds = 3;
        FakeLocks.FakeHold hold = first.grant();
        Handler.pass(first.handler.isHolding);

        first.singleton().stepDown(Duration.ofHours(1));

        soon().until(() -> first.singleton().state() != State.RUNNING);
        assertKept(hold);
        first.handler.mayGoOn.countDown();
        soon().until(hold::isReleased);
        Instance second = start(List.of(listener), properties);
        second.grant();
        soon().until(() -> second.handler.handled.contains(BACKLOG - 1));
        assertThat(first.handler.handled).isEqualTo(numbers(0, firstOfSuccessor));
        assertThat(second.handler.handled).isEqualTo(numbers(firstOfSuccessor, BACKLOG));
    }

    @Test
    void an_idle_listener_stops_in_a_cut_from_broker_and_locks() {
        try (SilentProxy wire = broker().newWire()) {
            Instance instance = start(List.of(singleton()), broker().propertiesThrough(wire));
            FakeLocks.FakeHold hold = instance.grant();
            soon().until(() -> instance.handler.handled.size() == BACKLOG
                    && instance.singleton().state() == State.RUNNING);

            wire.silence(true, true);
            instance.loseKey();

            assertStopsWithoutBroker(hold);
            wire.heal();
            instance.grant();
            soon().until(() -> instance.singleton().state() == State.RUNNING
                    && container(instance).isRunning());
            assertThat(instance.failures).isEmpty();
            instance.context.close();
        }
    }

    @Test
    void a_cut_from_broker_and_locks_loses_no_message_and_the_old_holder_begins_no_further_one() {
        try (SilentProxy wire = broker().newWire()) {
            Instance first = start(List.of(singleton()), broker().propertiesThrough(wire));
            first.handler.holds = 3;
            FakeLocks.FakeHold hold = first.grant();
            Handler.pass(first.handler.isHolding);

            wire.silence(true, true);
            first.loseKey();

            Instance second = start(List.of(singleton()));
            assertKept(hold, Duration.ofSeconds(3));
            first.handler.mayGoOn.countDown();
            assertStopsWithoutBroker(hold);
            wire.heal();
            second.grant();
            soon().until(() -> second.handler.handled.containsAll(numbers(4, BACKLOG)));
            first.context.close();
            assertThat(first.handler.handled).isEqualTo(numbers(0, 4));
        }
    }

    @Test
    void a_start_ends_in_a_cut_from_broker_and_locks() {
        try (SilentProxy wire = broker().newWire()) {
            Instance instance = start(List.of(singleton()), broker().propertiesThrough(wire));
            wire.silence(false, true);
            FakeLocks.FakeHold hold = instance.grant();
            soon().until(() -> wire.bytesToServer() > 0);

            instance.loseKey();

            assertStopsWithoutBroker(hold);
            wire.heal();
            instance.grant();
            soon().until(() -> instance.handler.handled.containsAll(numbers(0, BACKLOG)));
            instance.context.close();
        }
    }

    @Test
    void a_listener_is_not_at_work_until_it_reaches_its_broker() {
        try (SilentProxy wire = broker().newWire()) {
            Instance instance = start(List.of(singleton()), broker().propertiesThrough(wire));
            wire.silence(false, true);
            instance.grant();
            soon().until(() -> wire.bytesToServer() > 0);

            soon().during(Duration.ofSeconds(3)).failFast(instance::isAtWork).until(() -> true);

            wire.heal();
            soon().until(instance::isAtWork);
            instance.context.close();
        }
    }

    @Test
    void a_silent_database_halts_nothing_and_the_failed_message_is_not_discarded() {
        inSilence(singleton(), (database, instance) -> {
            discardFailures(container(instance));
            database.assertIsOutlived(instance);
        });
    }

    @Test
    void a_handler_that_swallows_the_failure_of_a_silent_database_loses_no_message() {
        assertSwallowingLosesNothing(singleton());
    }

    @Test
    void a_message_comes_again_if_a_lost_key_has_cut_its_items_short() {
        inSilence(singleton(), (database, instance) -> {
            discardFailures(container(instance));
            database.assertCutItemsComeAgain(instance);
        });
    }

    /** The listener needs two consumers, which both get a message. */
    final void assertCutItemsSpareOtherHandlers(Class<?> listener, String... properties) {
        inSilence(
                listener,
                (database, instance) -> {
                    discardFailures(container(instance));
                    new CutItems(instance).assertOnlyTheirMessageComesAgain();
                },
                properties);
    }

    final void assertSwallowingLosesNothing(Class<?> listener, String... properties) {
        inSilence(
                listener,
                (database, instance) -> {
                    instance.handler.swallowsFailures = true;
                    database.assertIsOutlived(instance);
                },
                properties);
    }

    /** The statement is the second attempt at the first message. */
    final void assertRetriesOutliveSilence(Class<?> listener, String... properties) {
        inSilence(
                listener,
                (database, instance) -> {
                    instance.handler.maxFailures = 2;
                    instance.handler.swallowsFailures = true;
                    database.assertIsOutlived(instance, database.grantUntilSilence(instance));
                },
                properties);
    }

    @Test
    void a_silent_database_halts_nothing_in_the_commit_of_the_containers_transaction() {
        inSilence(singleton(), (database, instance) -> {
            useTransactions(container(instance), SilentDatabase.transactionsOf(instance));
            discardFailures(container(instance));
            instance.handler.waitsIn = () -> {
                new JdbcTemplate(SilentDatabase.poolOf(instance)).execute("select 1"); // or there is nothing to commit
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        database.wire.silence(true, true);
                        instance.handler.isHolding.countDown();
                    }
                });
            };
            instance.handler.holds = 3;
            FakeLocks.FakeHold hold = instance.grant();
            Handler.pass(instance.handler.isHolding);
            if (acknowledgesAfterCommit()) {
                instance.handler.handled.remove(Integer.valueOf(3));
            }

            database.assertIsOutlived(instance, hold);
        });
    }

    final void inSilence(Class<?> listener, BiConsumer<SilentDatabase, Instance> test, String... properties) {
        try (SilentDatabase database = new SilentDatabase()) {
            Instance instance = start(List.of(listener, SilentDatabase.Beans.class), database.properties(properties));
            test.accept(database, instance);
            instance.context.close();
        }
    }

    /** A JVM with the default outage grace is halted after this time. */
    static void assertStopsWithoutBroker(FakeLocks.FakeHold hold) {
        soon().atMost(Duration.ofSeconds(43)).until(hold::isReleased);
    }

    /** Loses the key during the second of three attempts, and checks that the next term gets all messages. */
    final void assertRetriesEnd(Class<?> listener, String... properties) {
        Instance first = loseKeyInSecondAttempt(listener, properties);

        assertThat(first.handler.calls).hasValue(2);
        first.grant();
        soon().until(() -> first.handler.handled.containsAll(numbers(0, BACKLOG)));
    }

    final Instance loseKeyInSecondAttempt(Class<?> listener, String... properties) {
        Instance instance = start(List.of(listener), properties);
        instance.handler.maxFailures = 2;
        FakeLocks.FakeHold hold = instance.grant();
        Handler.pass(instance.handler.isHolding);
        instance.loseKey();
        instance.handler.mayGoOn.countDown();
        soon().until(hold::isReleased);
        return instance;
    }

    @Test
    void a_failure_is_reported_until_a_message_is_handled() {
        assertFailureIsReported(singleton());
    }

    final void assertFailureIsReported(Class<?> listener, String... properties) {
        Instance instance = start(List.of(listener), properties);
        instance.handler.maxFailures = 2;
        instance.grant();
        Handler.pass(instance.handler.isHolding);

        assertThat(awaitFailure(instance).text())
                .contains(IllegalStateException.class.getName())
                .doesNotContain("on purpose");
        instance.handler.mayGoOn.countDown();
        // Sooner than the two minutes after which it would end by itself.
        soon().atMost(Duration.ofSeconds(90))
                .until(() -> NodeHealth.troubleOf(instance.singleton()).isEmpty());
    }

    static Trouble awaitFailure(Instance instance) {
        return soon().until(
                        () -> NodeHealth.troubleOf(instance.singleton()).orElse(Trouble.NOT_RECEIVING),
                        each -> each.kind() == Trouble.Kind.WORK_FAILED);
    }

    private Instance startSwitchedOff(Class<?>... listeners) {
        return start(
                List.of(listeners),
                "other=" + queue,
                "spring.kafka.listener.auto-startup=false",
                "spring.jms.listener.auto-startup=false",
                "spring.rabbitmq.listener.simple.auto-startup=false");
    }

    private static List<Lifecycle> registries(Instance instance) {
        return instance.context.getBeansOfType(Lifecycle.class).entrySet().stream()
                .filter(bean -> bean.getKey().endsWith("ListenerEndpointRegistry"))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static Lifecycle ownRegistry(Instance instance) {
        return registries(instance).stream()
                .filter(each -> ReflectionTestUtils.invokeMethod(each, "getListenerContainer", "orders") != null)
                .findFirst()
                .orElseThrow();
    }

    private static List<Lifecycle> listedContainers(Instance instance) {
        return registries(instance).stream()
                .flatMap(each ->
                        ReflectionTestUtils.<Collection<Lifecycle>>invokeMethod(each, "getListenerContainers").stream())
                .toList();
    }

    private static boolean isOpen(Instance instance) {
        return !instance.context.getBean(Highlander.class).singletons().isEmpty();
    }

    @Test
    void without_auto_startup_it_claims_its_key_only_when_the_application_starts_it(CapturedOutput log) {
        Instance instance = startSwitchedOff(singleton());
        instance.context.getBean(Receivers.class).listeners().warnUnlessStartedIn(Duration.ZERO);

        assertThat(isOpen(instance)).isFalse();
        assertThat(instance.context.getBean(LocksHealth.class).report().details())
                .containsEntry("off", List.of("orders"));
        soon().until(() -> log.getAll().contains("never started"));

        listedContainers(instance).forEach(Lifecycle::start);

        soon().until(() -> isOpen(instance));
        assertThat(instance.handler.handled).isEmpty();
        assertThat(listedContainers(instance)).isEmpty();
        instance.grant();
        soon().until(() -> instance.handler.handled.equals(numbers(0, BACKLOG)));
        assertThat(instance.failures).isEmpty();
    }

    @Test
    void the_registry_switches_it_on_and_off_on_a_standby_and_on_the_holder() {
        Instance instance = start(List.of(singleton()));
        assertThat(ownRegistry(instance).isRunning()).isTrue();

        registries(instance).forEach(Lifecycle::stop);
        soon().until(() -> !isOpen(instance) && instance.locks.waiting(ORDERS) == 0);
        assertThat(ownRegistry(instance).isRunning()).isFalse();

        registries(instance).forEach(Lifecycle::start);
        FakeLocks.FakeHold hold = instance.grant();
        soon().until(() -> instance.handler.handled.equals(numbers(0, BACKLOG)));
        registries(instance).forEach(Lifecycle::stop);
        soon().until(() -> !isOpen(instance) && hold.isReleased());
        assertThat(container(instance).isRunning()).isFalse();

        container(instance).start();
        soon().until(() -> isOpen(instance));
    }

    @Test
    void without_auto_startup_the_first_start_of_the_registry_switches_it_on() {
        Instance instance = startSwitchedOff(singleton());

        ownRegistry(instance).start();

        assertThat(isOpen(instance)).isTrue();
    }

    /** Which start leaves a listener off differs by library and by version, so a plain listener gives the expected answer. */
    @Test
    void without_auto_startup_it_stays_off_where_a_plain_listener_does() {
        Instance instance = startSwitchedOff(singleton(), ordinary());
        Lifecycle registry = ownRegistry(instance);
        List<Lifecycle> others = new ArrayList<>(listedContainers(instance));
        others.remove(container(instance));
        Lifecycle plain = others.getFirst();
        Listeners listeners = instance.context.getBean(Receivers.class).listeners();
        BiConsumer<String, Runnable> compareAfter = (name, start) -> {
            start.run();
            assertThat(listeners.isSwitchedOff(ORDERS)).as(name).isEqualTo(!plain.isRunning());
            soon().until(() -> isOpen(instance) == plain.isRunning());
            registry.stop();
        };

        if (ClassUtils.hasMethod(ConfigurableApplicationContext.class, "restart")) { // from Boot 4 on
            compareAfter.accept("context.restart", () -> ReflectionTestUtils.invokeMethod(instance.context, "restart"));
        }
        registry.stop();
        compareAfter.accept("registry.start", registry::start);
        instance.context.stop();
        compareAfter.accept("context.start", instance.context::start);
    }

    @Test
    void a_container_that_others_start_on_a_standby_is_stopped_and_works_in_its_term() {
        Instance instance = start(List.of(singleton()), "spring.main.lazy-initialization=true");

        container(instance).start();

        soon().until(() -> !container(instance).isRunning());
        assertHandledWithoutKey(instance.handler.handled);
        instance.grant();
        soon().until(() -> instance.handler.handled.equals(numbers(0, BACKLOG)));
    }

    void assertHandledWithoutKey(List<Integer> handled) {
        assertThat(handled).isEmpty();
    }

    @Test
    void a_container_that_is_stopped_on_purpose_is_reported_and_not_restarted() {
        Instance instance = start(List.of(singleton()));
        FakeLocks.FakeHold hold = instance.grant();
        soon().until(() -> instance.handler.handled.size() == BACKLOG);

        Trouble.Kind expected = stopOnPurpose(container(instance));

        LocksHealth health = instance.context.getBean(LocksHealth.class);
        soon().until(() -> List.of("orders").equals(health.report().details().get("stopped")));
        assertThat(NodeHealth.troubleOf(instance.singleton()).map(Trouble::kind))
                .contains(expected);
        assertThat(instance.isAtWork()).isFalse();
        assertThat(health.report().up()).isTrue();
        assertThat(hold.isReleased()).isFalse();
        assertThat(instance.failures).isEmpty();

        Singleton stopped = instance.singleton();
        stopped.stepDown(Duration.ZERO); // the remedy that the status names
        soon().until(hold::isReleased);
        instance.grant();
        soon().until(() ->
                container(instance).isRunning() && NodeHealth.troubleOf(stopped).isEmpty());
    }

    /** Returns what the status is to show. */
    Trouble.Kind stopOnPurpose(Lifecycle container) {
        container.stop();
        return Trouble.Kind.STOPPED;
    }

    /** For longer than the 5 s after which a stop could give up. */
    static void assertKeptAfterLoss(Instance instance) {
        FakeLocks.FakeHold hold = instance.grant();
        Handler.pass(instance.handler.isHolding);
        instance.loseKey();
        assertKept(hold, Duration.ofSeconds(3));
        instance.handler.mayGoOn.countDown();
        soon().until(hold::isReleased);
    }

    static void assertKept(FakeLocks.FakeHold hold) {
        assertKept(hold, Duration.ofSeconds(6));
    }

    static void assertKept(FakeLocks.FakeHold hold, Duration time) {
        soon().during(time).failFast(hold::isReleased).until(() -> true);
    }

    final void assertRefused(String reason, Class<?> listener, String... properties) {
        assertThat(catchThrowable(() -> start(List.of(listener), properties)))
                .hasStackTraceContaining(SetupException.class.getName())
                .hasStackTraceContaining(reason);
    }

    static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2));
    }

    final Instance start(List<Class<?>> beans, String... properties) {
        return start(
                new SpringApplicationBuilder(Application.class).sources(beans.toArray(Class<?>[]::new)), properties);
    }

    final Instance start(SpringApplicationBuilder application, String... properties) {
        return start(new Instance(), application, properties);
    }

    final Instance start(Instance instance, SpringApplicationBuilder application, String... properties) {
        instance.context = application
                .properties(broker().properties().toArray(String[]::new))
                .properties("queue=" + queue, "highlander.when-stuck=report", "spring.main.banner-mode=off")
                .properties(properties)
                .initializers(context -> {
                    context.getBeanFactory().registerSingleton("locks", instance.locksBean);
                    context.getBeanFactory().registerSingleton("handler", instance.handler);
                    context.getBeanFactory().registerSingleton("failures", (SingletonListener)
                            step -> step.cause().ifPresent(instance.failures::add));
                })
                .run();
        instances.add(instance);
        return instance;
    }

    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration"
            })
    static class Application {}

    static final class Instance {
        final FakeLocks locks;
        final Locks locksBean;
        final Handler handler = new Handler();
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        ConfigurableApplicationContext context;

        Instance() {
            this(Time.system());
        }

        Instance(Time time) {
            locks = FakeLocks.withLease(time, new Lease(Duration.ofMinutes(10)));
            locksBean = time instanceof WakingTime waking ? waking.hiddenIn(locks) : locks;
        }

        FakeLocks.FakeHold grant() {
            soon().until(() -> locks.waiting(ORDERS) == 1);
            return locks.grant(ORDERS);
        }

        void loseKey() {
            locks.lose(ORDERS, Loss.DISCONNECTED);
            soon().until(() ->
                    !Set.of(State.STARTING, State.RUNNING).contains(singleton().state()));
        }

        boolean isNotReceiving() {
            return !isAtWork() && NodeHealth.troubleOf(singleton()).equals(Optional.of(Trouble.NOT_RECEIVING));
        }

        boolean isAtWork() {
            return ((OpenSingleton) singleton()).hints().signOfWork().isPresent();
        }

        Singleton singleton() {
            return context.getBean(Highlander.class).singletons().get(0);
        }
    }
}
