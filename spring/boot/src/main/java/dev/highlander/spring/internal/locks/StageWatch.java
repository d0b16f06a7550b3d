package dev.highlander.spring.internal.locks;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.internal.clash.Stages;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/** Runs {@link Stages}, and warns once. It needs no thread, because it acts when the lock service reports a text or a confirmed check. */
public final class StageWatch implements SmartInitializingSingleton, AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    private final Locks locks;
    private final Highlander highlander;
    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final String namespace;
    private final List<Subscription> subscriptions = new ArrayList<>();

    public StageWatch(
            Locks locks,
            Highlander highlander,
            ConfigurableListableBeanFactory beans,
            Environment environment,
            String namespace) {
        this.locks = locks;
        this.highlander = highlander;
        this.beans = beans;
        this.environment = environment;
        // Locks that the application has built itself don't tell their namespace.
        this.namespace =
                beans.containsBeanDefinition(WaitAdvice.LOCKS) ? "the namespace " + namespace : "the same namespace";
    }

    @Override
    public void afterSingletonsInstantiated() {
        locks.messages().ifPresent(messages -> databaseAddress().ifPresent(address -> watch(messages, address)));
    }

    /** Creates no lazy bean, because a new pool may connect at once. */
    private Optional<String> databaseAddress() {
        try {
            return Stream.of(beans.getBeanNamesForType(DataSource.class, false, false))
                    .filter(beans::containsSingleton)
                    .min(Comparator.comparing(name -> !isPrimary(name)))
                    .flatMap(name -> DataSourceUrl.of(beans.getBean(name, DataSource.class)))
                    .map(database -> JdbcUrls.address(database.url()));
        } catch (RuntimeException e) { // a proxy may have a target only during a request
            LOG.log(Level.DEBUG, "The data source has no readable address, so no other stage is detected.", e);
            return Optional.empty();
        }
    }

    private boolean isPrimary(String name) {
        return beans.containsBeanDefinition(name)
                && beans.getBeanDefinition(name).isPrimary();
    }

    private void watch(Messages messages, String address) {
        List<String> profiles = List.of(environment.getActiveProfiles());
        Stages stages = new Stages(environment.getProperty("spring.application.name"), profiles, address);
        subscriptions.add(messages.listen(text -> {
            synchronized (stages) {
                boolean hasWarned = stages.contestedKey().isPresent();
                MessageCodec.send(messages, stages.heard(text));
                stages.contestedKey()
                        .filter(_ -> !hasWarned)
                        .ifPresent(key -> LOG.log(
                                Level.WARNING,
                                "Another instance of this application claims the key {0} in {1}, but has another"
                                        + " database and other profiles than {2}, so only one of the two runs that work. If they are"
                                        + " different stages, such as staging and production, give each a namespace of its own, as by highlander.namespace.",
                                key,
                                namespace,
                                profiles));
            }
        }));
        subscriptions.add(locks.listen(condition -> {
            synchronized (stages) {
                if (condition.phase() != Condition.Phase.READY) {
                    stages.disconnected();
                }
            }
        }));
        subscriptions.add(locks.listenToChecks(_ -> {
            var keys = highlander.singletons().stream().map(Singleton::key).collect(Collectors.toSet());
            if (locks.condition().phase() == Condition.Phase.READY) {
                synchronized (stages) {
                    MessageCodec.send(messages, stages.claims(keys));
                }
            }
        }));
    }

    @Override
    public void close() {
        subscriptions.forEach(Subscription::close);
    }
}
