package dev.highlander.spring.internal.singleton;

import dev.highlander.SingletonListener;
import dev.highlander.Transition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Publishes transitions as events of the application, for {@code @EventListener void on(Transition transition)}. Listeners
 * are called on a thread of Highlander's, in order.
 */
public final class TransitionEvents implements SingletonListener, ApplicationListener<ContextClosedEvent> {
    private final ApplicationContext context;
    private volatile boolean closing;

    public TransitionEvents(ApplicationContext context) {
        this.context = context;
    }

    @Override
    public void changed(Transition transition) {
        try {
            context.publishEvent(transition);
        } catch (IllegalStateException e) {
            if (!closing) {
                throw e;
            }
            // The closed context has no listeners left. Later transitions still appear in the log.
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void onApplicationEvent(ContextClosedEvent event) {
        closing |= event.getApplicationContext() == context;
    }
}
