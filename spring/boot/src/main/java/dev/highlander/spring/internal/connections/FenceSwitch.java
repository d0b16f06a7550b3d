package dev.highlander.spring.internal.connections;

import dev.highlander.internal.singleton.TermFence.Mode;
import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;

/** Reads {@code highlander.fence-transactions}, and says where the value {@code true} has no effect. */
public final class FenceSwitch {
    private static final String PROPERTY = "highlander.fence-transactions";
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");
    private static final Set<Key> NAMED_HANDLERS = ConcurrentHashMap.newKeySet();

    private FenceSwitch() {}

    public static Mode modeOf(Environment environment) {
        return Binder.get(environment)
                .bind(PROPERTY, Boolean.class)
                .map(isOn -> isOn ? Mode.STRICT : Mode.OFF)
                .orElseGet(() -> Mode.DEFAULT);
    }

    private static boolean isOn(Environment environment) {
        return modeOf(environment) == Mode.STRICT;
    }

    /** Fails the start if the switch is on, but the data sources get no proxies. */
    public static void refuseIfIneffective(Environment environment, ConfigurableListableBeanFactory beans) {
        if (isOn(environment)
                && !(beans.containsBeanDefinition(TermConnections.BEAN) && HandlerCutOff.isSwitchedOn(beans))) {
            throw new InvalidConfigurationPropertyValueException(
                    PROPERTY,
                    true,
                    HandlerCutOff.HAS_JDBC
                            ? "The fence needs the proxies that highlander.abort-connections=false switches off. Remove one of the two settings."
                            : "The fence needs the dependency dev.highlander:highlander-jdbc, which is missing.");
        }
    }

    /** Names each data source that exists, and whose connections Highlander never sees. */
    public static void warnOfUnfencedSources(ConfigurableListableBeanFactory beans) {
        if (!isOn(beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class))) {
            return;
        }
        for (String name : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (beans.containsSingleton(name) && !PoolWaitCheck.Tied.is(beans.getBean(name, DataSource.class))) {
                LOG.log(
                        Level.WARNING,
                        "The transactions of the data source \"" + name + "\" are not fenced, because it has no proxy."
                                + " Let the bean's method return TermDataSource.of(dataSource).");
            }
        }
    }

    static void warnOfUnfencedHandlers(Key key) {
        if (NAMED_HANDLERS.add(key)) {
            LOG.log(
                    Level.WARNING,
                    "The transactions of the handlers of " + key
                            + " are not fenced, because these handlers are never cut off,"
                            + " so a refused transaction could lose its message. Let them read their rows with \"for update\".");
        }
    }
}
