package dev.highlander.spring.internal.singleton;

import dev.highlander.Singleton;
import dev.highlander.internal.node.OpenSingleton;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.PriorityOrdered;

/**
 * Gives up the reservations of a context's singletons as soon as that context begins to close. It comes before all other listeners, because
 * any of them, or any bean, may take until the process is killed.
 */
record ReservationRelease(ApplicationContext context, Supplier<List<Singleton>> singletons)
        implements ApplicationListener<ContextClosedEvent>, PriorityOrdered {
    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().equals(context)) { // a parent also gets the events of its children
            for (Singleton each : singletons.get()) {
                if (each instanceof OpenSingleton open) {
                    open.expectClose();
                }
            }
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }
}
