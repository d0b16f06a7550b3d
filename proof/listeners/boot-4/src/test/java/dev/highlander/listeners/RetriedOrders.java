package dev.highlander.listeners;

import dev.highlander.spring.ClusterSingleton;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;

/** A listener with the retry of Spring Framework 7. Tests load it by name, because it is not compiled on Boot 3. */
@EnableResilientMethods
class RetriedOrders {
    private final Handler handler;

    RetriedOrders(Handler handler) {
        this.handler = handler;
    }

    @Retryable(delay = 10)
    @JmsListener(destination = "${queue}")
    @ClusterSingleton("orders")
    public void receive(String order) {
        handler.handle(order);
    }
}
