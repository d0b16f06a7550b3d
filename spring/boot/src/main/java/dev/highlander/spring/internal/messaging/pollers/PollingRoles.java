package dev.highlander.spring.internal.messaging.pollers;

import static dev.highlander.spring.internal.LibraryName.ROLES;
import static dev.highlander.spring.internal.LibraryName.ROLE_MEMBERS;

import dev.highlander.internal.supervisor.ServiceChild;
import dev.highlander.spring.internal.LibraryName;
import dev.highlander.spring.internal.PrivateFields;
import dev.highlander.spring.internal.messaging.pollers.sources.Sources;
import dev.highlander.spring.internal.messaging.receiver.Receiver;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Start;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.AbstractEndpoint;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.support.SmartLifecycleRoleController;

/**
 * Finds the leader roles that have polling endpoints. A role's child spec is made before its endpoints exist, so it can get the time to
 * wait for them only later, and only if it is a bean.
 */
public final class PollingRoles {
    public static final String BEAN_NAME = "highlanderPollingRoles";

    private final ConfigurableListableBeanFactory beans;
    private final Map<String, Start> recipesByRole = new ConcurrentHashMap<>();
    private final Map<String, Pollers> pollers = new ConcurrentHashMap<>();

    public PollingRoles(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    public void register(ChildSpec role) {
        recipesByRole.put(role.id(), role.start());
    }

    /** Takes control of the pollers, if {@code bean} is a role that has some. The caller must then give it a component's graces. */
    public boolean adoptPollers(ChildSpec bean) {
        List<AbstractEndpoint> endpoints =
                bean.start().equals(recipesByRole.get(bean.id())) ? endpointsOf(bean.id()) : List.of();
        if (!endpoints.isEmpty()) {
            PollerSettings.resolveNames(bean.id());
            pollers.put(bean.id(), new Pollers(bean.id(), endpoints, this::flowOf, beans));
        }
        return !endpoints.isEmpty();
    }

    /**
     * Runs {@code revocation} once the polls of {@code role} have ended. A poll may itself wait for the revocation, so that comes at the end
     * of the grace at the latest. In any case, this returns only after the polls.
     */
    public void revoke(String role, Runnable revocation) {
        Pollers adopted = pollers.get(role);
        if (adopted == null) {
            revocation.run();
            return;
        }
        adopted.stop(ServiceChild::isInKilledStop, () -> {
            Thread.interrupted(); // a poll that has outlasted the grace must not make the listeners fail
            revocation.run();
        });
    }

    public boolean hasPollers() {
        return !pollers.isEmpty();
    }

    /** Lets the endpoints of {@code role} poll again. */
    public void beforeGrant(String role) {
        Pollers adopted = pollers.get(role);
        if (adopted != null) {
            adopted.resume();
        } else if (!endpointsOf(role).isEmpty()) {
            Receiver.LOG.log(
                    Level.WARNING,
                    "The last poll of the role {0} can overlap the next leader. To make the role wait for it, define the role and its"
                            + " endpoints as beans that are not lazy.",
                    role);
        }
    }

    /** Returns the bean names of the endpoints that a role needs for its handover. */
    public Stream<String> endpointNames() {
        return pollers.keySet().stream()
                .flatMap(role -> endpointsOf(role).stream())
                .flatMap(source -> flowOf(source).stream())
                .flatMap(endpoint -> Stream.ofNullable(endpoint.getBeanName()));
    }

    /** Usually only the source of a flow is a member of the role. */
    private List<AbstractEndpoint> flowOf(AbstractEndpoint source) {
        return Stream.of(beans.getBeanNamesForType(IntegrationFlow.class, false, false))
                .map(beans::getSingleton) // a lazy flow would start on every instance if it were created here
                .map(flow -> InboundFlow.partsOf(flow, AbstractEndpoint.class))
                .filter(parts -> parts.contains(source))
                .findFirst()
                .orElse(List.of(source));
    }

    private List<AbstractEndpoint> endpointsOf(String role) {
        LibraryName.resolve("it can't wait for the polls of " + role, ROLES);
        return beans.getBeanProvider(SmartLifecycleRoleController.class).stream()
                .filter(controller ->
                        controller.getRoles().contains(role)) // also resolves the members that it knows by name
                .map(controller -> PrivateFields.<Map<String, List<Object>>>require(controller, ROLE_MEMBERS))
                .flatMap(members -> members.getOrDefault(role, List.of()).stream())
                .flatMap(member -> InboundFlow.partsOf(member, AbstractEndpoint.class).stream())
                .filter(endpoint -> endpoint instanceof AbstractPollingEndpoint || Sources.isIdleAdapter(endpoint))
                .distinct()
                .toList();
    }
}
