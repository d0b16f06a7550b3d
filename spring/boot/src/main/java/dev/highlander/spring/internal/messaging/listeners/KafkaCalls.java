package dev.highlander.spring.internal.messaging.listeners;

import dev.highlander.internal.singleton.report.FailureWatch;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.kafka.core.ConsumerFactory;

/**
 * Sees the failed calls of one consumer, which reach no interceptor, and refuses its late commits. An error handler would see a failed poll
 * too, but a container with transactions usually has none, and would roll back differently if it got one.
 *
 * @param polls belongs to this consumer alone, because the messages of the other consumers do not unblock it
 */
record KafkaCalls(FailureWatch polls, BooleanSupplier mayCommit) {
    private static final ThreadLocal<@Nullable KafkaCalls> OF_THREAD = new ThreadLocal<>();

    /** Other listeners share the factory, and their consumers stay as they are. */
    static <K, V> void installIn(ConsumerFactory<K, V> factory) {
        factory.addPostProcessor(consumer -> KafkaPositions.Observer.claimNewConsumer() ? watched(consumer) : consumer);
    }

    void watchDuring(Runnable consumerLoop) {
        OF_THREAD.set(this);
        try {
            consumerLoop.run();
        } finally {
            OF_THREAD.remove();
        }
    }

    @SuppressWarnings("unchecked") // the proxy has all interfaces of its target
    private static <K, V> Consumer<K, V> watched(Consumer<K, V> consumer) {
        ProxyFactory proxy = new ProxyFactory(consumer);
        // A handler may cast its consumer.
        proxy.setProxyTargetClass(consumer instanceof KafkaConsumer
                && !Modifier.isFinal(consumer.getClass().getModifiers()));
        proxy.addAdvice((MethodInterceptor) call -> {
            KafkaCalls calls = OF_THREAD.get();
            return calls == null ? call.proceed() : calls.watch(call);
        });
        return (Consumer<K, V>) proxy.getProxy(consumer.getClass().getClassLoader());
    }

    private @Nullable Object watch(MethodInvocation call) throws Throwable {
        String method = call.getMethod().getName();
        if ((method.equals("commitSync") || method.equals("commitAsync")) && !mayCommit.getAsBoolean()) {
            throw new WakeupException(); // after any other exception, Spring would not close the consumer
        }
        try {
            Object result = call.proceed();
            if (result instanceof ConsumerRecords<?, ?> records && !records.isEmpty()) {
                polls.messageHandled();
            }
            return result;
        } catch (RuntimeException e) {
            KafkaPositions positions = KafkaPositions.OF_THREAD.get();
            if (method.equals("poll") && !(e instanceof WakeupException)) {
                polls.messageFailed(e);
            } else if (positions != null && method.equals("commitSync") && !namesOffsets(call)) {
                positions.onUnansweredCommit();
            }
            throw e;
        }
    }

    private static boolean namesOffsets(MethodInvocation commit) {
        return Stream.of(commit.getArguments()).anyMatch(Map.class::isInstance);
    }
}
