package dev.highlander.guide;

import dev.highlander.supervisor.ChildSpec;
import java.util.concurrent.CountDownLatch;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;

@Configuration
public class OrderListener {
    @KafkaListener(id = "orders", topics = "orders", autoStartup = "false")
    void receive(String order) {
        System.out.println("received " + order);
    }

    /** Starts the listener above on one instance, and waits for its end before it releases the key. */
    @Bean
    ChildSpec orders(KafkaListenerEndpointRegistry listeners) {
        return ChildSpec.service("orders", () -> {
            SmartLifecycle listener = listeners.getListenerContainer("orders");
            listener.start();
            return () -> {
                CountDownLatch stopped = new CountDownLatch(1);
                listener.stop(stopped::countDown);
                stopped.await();
            };
        });
    }
}
