package dev.highlander.spring.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.spring.internal.Beans;
import dev.highlander.spring.internal.http.PublishedAddress;
import dev.highlander.spring.internal.messaging.pollers.PollingRoles;
import dev.highlander.supervisor.ChildSpec;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Reads and changes the order in which Spring stops beans, so that a singleton ends before the beans that it uses. */
final class StopOrder {

    /** The bean of Boot 3 and 4 that refuses new requests, and waits for those in progress. */
    private static final String WEB_SERVER = "webServerGracefulShutdown";

    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final ConfigurableListableBeanFactory beans;
    private final int phase;
    private final Set<String> partsOfFlows = new CopyOnWriteArraySet<>();

    /** {@code phase} is that of {@link SingletonsLifecycle}. */
    StopOrder(ConfigurableListableBeanFactory beans, int phase) {
        this.beans = beans;
        this.phase = phase;
    }

    /**
     * Makes Spring stop and destroy {@code bean} after the singletons, together with the beans of this phase that {@code bean}
     * uses. Spring orders a phase by dependencies, but follows them only through lifecycle beans, so this registers the indirect ones.
     */
    void stopBefore(String bean) {
        dependOn(bean);
        lifecyclesUsedBy(bean, other -> other == phase).forEach(this::dependOn);
        partsOfFlow(bean).filter(partsOfFlows::add).forEach(this::dependOn);
    }

    /**
     * Adds the dependencies on flows that {@link #dependOn} has left out. Call this only while the context closes, because no bean starts
     * then.
     */
    void stopBeforeFlows() {
        partsOfFlows.forEach(part -> beans.registerDependentBean(part, SingletonsLifecycle.BEAN));
    }

    /**
     * Returns the beans of Spring Integration that the handover of {@code bean} needs. They count as users of their flow, so Spring would
     * stop them before any bean that the flow uses, such as a {@code JdbcMetadataStore}.
     */
    private Stream<String> partsOfFlow(String bean) {
        Object singleton = beans.getSingleton(bean);
        if (singleton instanceof ChildSpec && beans.containsBean(PollingRoles.BEAN_NAME)) {
            return beans.getBean(PollingRoles.class).endpointNames().filter(beans::containsSingleton);
        }
        return isOfIntegration(singleton)
                ? Stream.concat(Stream.of(bean), Stream.of(beans.getDependentBeans(bean)))
                        .filter(name -> isOfIntegration(beans.getSingleton(name)))
                : Stream.empty();
    }

    private static boolean isOfIntegration(@Nullable Object bean) {
        return bean != null
                && Stream.of(
                                "dsl.IntegrationFlow",
                                "core.MessageSource",
                                "endpoint.AbstractEndpoint",
                                "config.SourcePollingChannelAdapterFactoryBean",
                                "config.ConsumerEndpointFactoryBean")
                        .anyMatch(type -> Beans.isA(bean.getClass(), "org.springframework.integration." + type));
    }

    /** Returns the lifecycle beans of these phases among {@code bean} and all beans that it uses, even indirectly. */
    Stream<String> lifecyclesUsedBy(String bean, IntPredicate phases) {
        Set<String> used = new LinkedHashSet<>();
        collectUsed(bean, used);
        return used.stream()
                .filter(name -> beans.getSingleton(name) instanceof SmartLifecycle lifecycle
                        && phases.test(lifecycle.getPhase()));
    }

    private void collectUsed(String bean, Set<String> used) {
        if (!bean.equals(SingletonsLifecycle.BEAN) && used.add(bean)) {
            Stream.of(bean, ScopedProxyUtils.getTargetBeanName(bean))
                    .flatMap(name -> Stream.of(beans.getDependenciesForBean(name)))
                    .forEach(name -> collectUsed(name, used));
        }
    }

    /**
     * Adds no dependency that would make Spring start a lifecycle bean on every instance. Avoiding a second copy matters more
     * than the order of stops.
     */
    void dependOn(String bean) {
        if (!new AutoStartups(beans).wouldFollowFrom(bean)) {
            beans.registerDependentBean(bean, SingletonsLifecycle.BEAN);
        }
    }

    Stream<String> usersOfHighlander() {
        return Stream.of(beans.getBeanNamesForType(Highlander.class, true, false))
                .flatMap(name -> Stream.of(beans.getDependentBeans(name)));
    }

    /**
     * Does Spring's work ahead of its phase, because that phase comes only after a bean has stopped which a run still needs. Call this
     * only while the context closes: a paused context keeps its server, and would never reopen it.
     */
    void stopWebServer(Duration timeout) {
        if (beans.getSingleton(PublishedAddress.BEAN) instanceof SmartLifecycle address && address.isRunning()) {
            address.stop();
        }
        if (beans.getSingleton(WEB_SERVER) instanceof SmartLifecycle server && server.isRunning()) {
            FutureTask<?> idle = new FutureTask<>(() -> null);
            try {
                server.stop(idle);
                idle.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException | RuntimeException e) {
                LOG.log(
                        Level.WARNING,
                        "The web server has not finished its requests, so its stop may cut them off.",
                        e);
            }
        }
    }
}
