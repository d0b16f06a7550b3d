package dev.highlander.spring;

import dev.highlander.Highlander;
import dev.highlander.Location;
import dev.highlander.SingletonListener;
import dev.highlander.internal.node.FrameworkAccess;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.spring.internal.DeclaredProperties;
import dev.highlander.spring.internal.DurationBinding;
import dev.highlander.spring.internal.PlaceholderCheck;
import dev.highlander.spring.internal.PropertyNameCheck;
import dev.highlander.spring.internal.UnusedValueBinding;
import dev.highlander.spring.internal.actuator.LastTransitions;
import dev.highlander.spring.internal.actuator.LocksWatch;
import dev.highlander.spring.internal.connections.FenceSwitch;
import dev.highlander.spring.internal.connections.PoolWaitCheck;
import dev.highlander.spring.internal.connections.TermConnections;
import dev.highlander.spring.internal.locks.InitializedDatabase;
import dev.highlander.spring.internal.locks.LockProblems;
import dev.highlander.spring.internal.locks.LocksFactory;
import dev.highlander.spring.internal.locks.StageWatch;
import dev.highlander.spring.internal.locks.SwitchedOffLocks;
import dev.highlander.spring.internal.locks.WaitAdvice;
import dev.highlander.spring.internal.messaging.Receivers;
import dev.highlander.spring.internal.singleton.BusyExecutors;
import dev.highlander.spring.internal.singleton.OtherApplicationCheck;
import dev.highlander.spring.internal.singleton.OtherContextCheck;
import dev.highlander.spring.internal.singleton.RetryGuard;
import dev.highlander.spring.internal.singleton.RunsLifecycle;
import dev.highlander.spring.internal.singleton.ShutdownLogging;
import dev.highlander.spring.internal.singleton.SingletonsLifecycle;
import dev.highlander.spring.internal.singleton.StartFailureLog;
import dev.highlander.spring.internal.singleton.TransitionEvents;
import dev.highlander.spring.internal.singleton.UnguardedCallCheck;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.ChildSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Opens the locks, defines a {@link Highlander} on them, and runs the application's singletons.
 *
 * <p>Spring's ahead-of-time processing evaluates conditions in the build, so the beans check {@code highlander.enabled} again.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration"
        })
@ConditionalOnSwitch("highlander.enabled")
@EnableConfigurationProperties(HighlanderProperties.class)
@Import(Receivers.class)
public class HighlanderAutoConfiguration {
    private static final String TERM_DATA_SOURCE = "dev.highlander.jdbc.datasource.TermDataSource";
    private static final String ABORT_CONNECTIONS = "highlander.abort-connections";

    /** Called by Spring. */
    public HighlanderAutoConfiguration() {}

    @Bean(InitializedDatabase.BEAN)
    @Lazy
    @DependsOnDatabaseInitialization
    static InitializedDatabase highlanderInitializedDatabase() {
        return new InitializedDatabase();
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    Locks highlanderLocks(
            HighlanderProperties properties,
            ConfigurableListableBeanFactory beans,
            Environment environment,
            PlaceholderCheck placeholders,
            ObjectProvider<ApplicationDatabases> databases) {
        if (!properties.enabled()) {
            return new SwitchedOffLocks();
        }
        List<ApplicationDatabase> all =
                databases.stream().flatMap(each -> each.all().stream()).toList();
        return placeholders.open(() -> new LocksFactory(properties, beans, environment, all).open());
    }

    /** Static, because a post-processor must exist before all other beans. */
    @Bean
    static UnguardedCallCheck highlanderDetourCheck() {
        return new UnguardedCallCheck();
    }

    /** Static, because a post-processor must exist before all other beans. */
    @Bean
    static RetryGuard highlanderAttempts(ConfigurableListableBeanFactory beans) {
        return new RetryGuard(beans);
    }

    /** Static, because a post-processor must exist before all other beans. */
    @Bean
    static PropertyNameCheck highlanderPropertyNames(ConfigurableEnvironment environment) {
        return new PropertyNameCheck(environment);
    }

    /** Static, because a post-processor must exist before all other beans. */
    @Bean
    static ShutdownLogging highlanderShutdownLogging() {
        return new ShutdownLogging();
    }

    /** Not a post-processor, because a test's dynamic properties may have no values that early. */
    @Bean(PlaceholderCheck.BEAN)
    @RegisterReflectionForBinding(HighlanderProperties.class)
    PlaceholderCheck highlanderPlaceholders(
            ConfigurableEnvironment environment, ConfigurableListableBeanFactory beans) {
        var configurers = beans.getBeansOfType(PropertySourcesPlaceholderConfigurer.class, false, false)
                .values();
        return new PlaceholderCheck(
                environment, configurers.size() == 1 ? configurers.iterator().next() : null);
    }

    /** Static, because Spring asks for this bean whenever it binds properties, even those of a post-processor. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ConfigurationPropertiesBindHandlerAdvisor highlanderDurations() {
        return parent -> new UnusedValueBinding(new DurationBinding(parent));
    }

    /** Eager even with lazy initialization, because no bean depends on it. */
    @Bean
    @Lazy(false)
    OtherContextCheck highlanderOtherContexts(ConfigurableListableBeanFactory beans) {
        return new OtherContextCheck(beans);
    }

    /** Static, because this post-processor must exist before all data sources. */
    @Bean(TermConnections.BEAN)
    @ConditionalOnClass(name = TERM_DATA_SOURCE)
    @ConditionalOnSwitch(ABORT_CONNECTIONS)
    static TermConnections highlanderTermConnections(Environment environment) {
        return new TermConnections(FenceSwitch.modeOf(environment));
    }

    @Bean
    TransitionEvents highlanderTransitionEvents(ApplicationContext context) {
        return new TransitionEvents(context);
    }

    @Bean
    StartFailureLog highlanderStartFailures() {
        return new StartFailureLog();
    }

    @Bean
    LastTransitions highlanderLastTransitions() {
        return new LastTransitions();
    }

    @Bean(destroyMethod = "close")
    LocksWatch highlanderLocksWatch(Locks locks, HighlanderProperties properties, PlaceholderCheck placeholders) {
        placeholders.warnOfAccepted();
        return new LocksWatch(locks, properties.health().disconnectedAfter());
    }

    /**
     * Spring must not close this bean. {@link SingletonsLifecycle} stops the singleton beans and all jobs, and closing the locks
     * ends all other singletons.
     */
    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    Highlander highlander(
            Locks locks,
            HighlanderProperties properties,
            Environment environment,
            ObjectProvider<SingletonListener> listeners,
            ObjectProvider<HighlanderCustomizer> customizers) {
        ThreadFactory jobThreads = environment.getProperty("spring.threads.virtual.enabled", Boolean.class, false)
                ? Thread.ofVirtual().inheritInheritableThreadLocals(false).factory()
                : null;
        Highlander plain = FrameworkAccess.withJobThreads(Highlander.with(locks).withoutShutdownHook(), jobThreads);
        Highlander highlander =
                LockProblems.checked("highlander.stand-aside", () -> plain.standAside(properties.standAside()));
        highlander = highlander.backoff(LockProblems.checked(
                "highlander.backoff",
                () -> new Backoff(
                        properties.backoff().first(), properties.backoff().longest())));
        if (properties.whenStuck() != null) {
            highlander = highlander.whenStuck(properties.whenStuck());
        }
        DeclaredProperties declared = new DeclaredProperties(environment);
        String outlast = declared.text("highlander.outlast").orElse("");
        if (!outlast.isEmpty()) {
            Highlander before = highlander;
            highlander =
                    LockProblems.checked("highlander.outlast", () -> before.outlast(DurationBinding.parse(outlast)));
        }
        String address = declared.text("highlander.address").orElse("");
        if (!address.isEmpty()) {
            highlander = highlander.address(
                    LockProblems.checked("highlander.address", () -> Location.parseAddress(address)));
        }
        highlander = highlander.candidate(declared.isOn("highlander.candidate"));
        if (declared.isOn("highlander.stored-requests-only")) {
            highlander = highlander.storedRequestsOnly();
        }
        for (SingletonListener listener : listeners.orderedStream().toList()) {
            highlander = highlander.listener(listener);
        }
        for (HighlanderCustomizer customizer : customizers.orderedStream().toList()) {
            highlander = customizer.customize(highlander);
        }
        refuseWhatCannotRunAnything(highlander);
        return properties.enabled() ? highlander : highlander.candidate(false);
    }

    private static void refuseWhatCannotRunAnything(Highlander highlander) {
        try {
            ChildSpec _ = highlander.wrap(ChildSpec.task("any", () -> {}));
        } catch (IllegalArgumentException e) {
            throw LockProblems.badLease(e);
        }
    }

    @Bean
    LocksHealth highlanderLocksHealth(Locks locks, Highlander highlander, LocksWatch watch) {
        return new LocksHealth(locks, highlander, watch);
    }

    @Bean
    OtherApplicationCheck highlanderOtherApplications(
            Highlander highlander, Locks locks, ConfigurableListableBeanFactory beans, Environment environment) {
        boolean mayRefuse = beans.containsBeanDefinition(WaitAdvice.LOCKS)
                && !Binder.get(environment)
                        .bind("highlander.namespace", String.class)
                        .isBound()
                && new DeclaredProperties(environment).isOn("highlander.candidate");
        return new OtherApplicationCheck(highlander, locks, beans, mayRefuse);
    }

    @Bean
    RunsLifecycle highlanderRuns() {
        return new RunsLifecycle();
    }

    /** Takes the locks only so that Spring closes them after this bean. */
    @Bean(BusyExecutors.BEAN)
    BusyExecutors highlanderBusyExecutors(ConfigurableListableBeanFactory beans, Locks locks) {
        return new BusyExecutors(beans);
    }

    /** Eager even with lazy initialization, because no bean depends on it. */
    @Bean(SingletonsLifecycle.BEAN)
    @Lazy(false)
    SingletonsLifecycle highlanderSingletons(
            Highlander highlander,
            Locks locks,
            LocksWatch watch,
            RunsLifecycle runs,
            BusyExecutors executors,
            ConfigurableListableBeanFactory beans,
            HighlanderProperties properties,
            Environment environment) {
        Binder binder = Binder.get(environment);
        Duration timeoutOfSpring = binder.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElse(Duration.ofSeconds(30));
        boolean hasPhase = binder.bind("highlander.phase", Integer.class).isBound();
        if (ClassUtils.isPresent(TERM_DATA_SOURCE, beans.getBeanClassLoader())) {
            OnSwitchCondition.warnIfChanged(
                    environment, ABORT_CONNECTIONS, beans.containsBeanDefinition(TermConnections.BEAN));
        }
        FenceSwitch.refuseIfIneffective(environment, beans);
        return new SingletonsLifecycle(
                highlander,
                beans,
                PoolWaitCheck.of(locks.guarantee(), properties.whenStuck()),
                WaitAdvice.of(beans, locks),
                watch,
                properties.phase(),
                hasPhase ? Optional.empty() : Optional.of(runs),
                executors,
                timeoutOfSpring,
                new DeclaredProperties(environment).isOn("highlander.jobs.anew-each-term"),
                locks.guarantee().lease().orElse(Lease.DEFAULT).length());
    }

    /** Eager even with lazy initialization, because no bean depends on it. It comes last, to see a data source that a singleton has created. */
    @Bean
    @Lazy(false)
    StageWatch highlanderStageWatch(
            Locks locks,
            Highlander highlander,
            ConfigurableListableBeanFactory beans,
            HighlanderProperties properties,
            Environment environment) {
        return new StageWatch(locks, highlander, beans, environment, properties.namespace());
    }
}
