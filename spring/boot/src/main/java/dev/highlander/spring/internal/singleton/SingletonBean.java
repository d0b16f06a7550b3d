package dev.highlander.spring.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.lock.Key;
import dev.highlander.spring.HighlanderCustomizer;
import dev.highlander.supervisor.ChildSpec;
import java.util.List;

/**
 * A singleton that the application defines.
 *
 * @param key the key that it claims
 * @param child the code that runs
 * @param origin the place of its definition, for messages
 * @param bean the name of the bean that runs. It must exist until the child has ended
 * @param preferred the instances that should run it
 * @param avoided the instances that should run it only if no other can
 */
record SingletonBean(
        Key key, ChildSpec child, String origin, String bean, List<String> preferred, List<String> avoided) {
    /**
     * Starts the singleton. Without preferred or avoided nodes of its own, it uses those that a {@link HighlanderCustomizer}
     * has set.
     */
    Singleton start(Highlander highlander) {
        Highlander here =
                preferred.isEmpty() ? highlander : highlander.preferredNodes(preferred.toArray(String[]::new));
        here = avoided.isEmpty() ? here : here.avoidedNodes(avoided.toArray(String[]::new));
        return here.start(key, child);
    }
}
