package org.springframework.cloud.context.scope.refresh;

import org.springframework.context.ApplicationEvent;

/** Has the name of Spring Cloud's event. The library itself would change the applications of all tests, so only TwinsIT has it. */
public final class RefreshScopeRefreshedEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1;

    public RefreshScopeRefreshedEvent() {
        super("all");
    }
}
