package dev.highlander.guide;

import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ManagedComponent;
import dev.highlander.supervisor.Task;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.camel.CamelContext;
import org.apache.camel.Processor;
import org.apache.camel.SuspendableService;
import org.apache.camel.spi.RouteController;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.quartz.Scheduler;

public class Components {
    public static ChildSpec poller(String key, Runnable poll) {
        return ChildSpec.component(key, () -> {
            ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
            AtomicReference<Future<?>> polls = new AtomicReference<>();
            return ManagedComponent.of(
                    () -> polls.set(executor.scheduleWithFixedDelay(poll, 0, 1, TimeUnit.SECONDS)),
                    () -> drain(executor),
                    () -> isPending(polls.get()));
        });
    }

    /** The argument makes a scheduler with its jobs, and does not start it. */
    public static ChildSpec quartz(String key, Callable<Scheduler> newScheduler) {
        return ChildSpec.component(key, () -> {
            Scheduler quartz = newScheduler.call();
            Task stop = () -> {
                quartz.shutdown(true); // does not wait if other code has shut it down before
                await(() -> quartz.getCurrentlyExecutingJobs().isEmpty());
            };
            return ManagedComponent.of(quartz::start, stop, () -> !quartz.isShutdown());
        });
    }

    /** The route has the key as its id, and autoStartup(false). */
    public static ChildSpec route(String key, CamelContext camel) {
        RouteController routes = camel.getRouteController();
        Task stop = () -> {
            // Camel stops one route at a time, so end this route's intake first.
            if (camel.getRoute(key).getConsumer() instanceof SuspendableService consumer) {
                consumer.suspend();
            }
            routes.stopRoute(key, 365, TimeUnit.DAYS);
            await(() -> camel.getInflightRepository().size(key) == 0);
        };
        Callable<Boolean> isAlive = () -> routes.getRouteStatus(key).isStarted();
        return ChildSpec.component(key, () -> routes.startRoute(key), stop, isAlive);
    }

    /** Wrap the processors of the route in this. After an Error, Camel never completes the exchange. */
    public static Processor withoutErrors(Processor processor) {
        return exchange -> {
            try {
                processor.process(exchange);
            } catch (Error e) {
                exchange.setException(e);
            }
        };
    }

    public static ChildSpec mqtt(String key, String broker, String topic, MqttCallback handler) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false); // the broker keeps the messages during a takeover
        return ChildSpec.component(key, () -> {
            ScheduledExecutorService threads = Executors.newScheduledThreadPool(10);
            MqttClient client = new MqttClient(broker, key, new MemoryPersistence(), threads);
            client.setCallback(handler);
            Task start = () -> {
                client.connect(options);
                client.subscribe(topic, 1);
            };
            Task stop = () -> {
                try {
                    client.disconnect();
                } catch (MqttException e) {
                    // The connection is already lost, but the handler may still run.
                }
                drain(threads);
            };
            return ManagedComponent.of(start, stop, client::isConnected);
        });
    }

    private static boolean isPending(Future<?> polls) throws Exception {
        if (polls.isDone()) {
            polls.get(); // throws the cause, which Highlander logs
        }
        return !polls.isDone();
    }

    private static void drain(ScheduledExecutorService executor) throws InterruptedException {
        executor.shutdown();
        executor.awaitTermination(365, TimeUnit.DAYS);
    }

    private static void await(Callable<Boolean> isIdle) throws Exception {
        while (!isIdle.call()) {
            Thread.sleep(100);
        }
    }
}
