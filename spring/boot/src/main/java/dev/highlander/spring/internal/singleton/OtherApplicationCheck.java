package dev.highlander.spring.internal.singleton;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.internal.clash.KeyCollisionWatch;
import dev.highlander.internal.clash.KeyOwners;
import dev.highlander.internal.clash.KeyOwners.Answer;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Subscription;
import dev.highlander.spring.internal.SetupException;
import dev.highlander.spring.internal.messaging.Receivers;
import dev.highlander.spring.internal.messaging.listeners.Listeners;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Runs {@link KeyOwners}. It refuses the start of an application that has not chosen a namespace if another application holds one of its
 * keys, and later answers the same question for others. Without an answer in time, the application starts.
 */
public final class OtherApplicationCheck implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    private final Highlander highlander;
    private final Locks locks;
    private final ConfigurableListableBeanFactory beans;
    private final boolean mayRefuse;
    private volatile Subscription answering = () -> {};

    /** {@code mayRefuse} is false if the application has chosen its namespace, or can't do so by a property, or runs nothing. */
    public OtherApplicationCheck(
            Highlander highlander, Locks locks, ConfigurableListableBeanFactory beans, boolean mayRefuse) {
        this.highlander = highlander;
        this.locks = locks;
        this.beans = beans;
        this.mayRefuse = mayRefuse;
    }

    void run(List<SingletonBean> all) {
        Messages messages = locks.messages().orElse(null);
        KeyCollisionWatch.Identity own =
                messages == null ? null : KeyCollisionWatch.identityOf(messages).orElse(null);
        if (messages == null || own == null || all.isEmpty()) {
            return;
        }
        KeyOwners owners = new KeyOwners(own.application(), classesOf(all));
        Listeners listeners = beans.getBean(Receivers.class).listeners();
        Set<Key> keys = owners.comparable(all.stream()
                .map(SingletonBean::key)
                .filter(key -> !listeners.isSwitchedOff(key))
                .toList());
        if (mayRefuse && own.namespace().equals(Namespace.DEFAULT) && !keys.isEmpty()) {
            refuseOtherHolders(ask(messages, owners, keys));
        }
        answering = messages.listen(text -> {
            if (text.equals(KeyOwners.QUESTION)) {
                MessageCodec.send(messages, owners.answers(heldKeys()));
            }
        });
    }

    /** Leaves out a class whose name is generated, because that differs from one start to the next. */
    private Map<Key, String> classesOf(List<SingletonBean> singletons) {
        Map<Key, String> classes = new HashMap<>();
        for (SingletonBean each : singletons) {
            Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(beans.getBean(each.bean())));
            if (!type.isHidden() && !Proxy.isProxyClass(type)) {
                classes.put(each.key(), type.getName());
            }
        }
        return classes;
    }

    private List<Key> heldKeys() {
        return highlander.singletons().stream()
                .filter(each -> each.state() != State.STANDBY && each.state() != State.CLOSED)
                .map(Singleton::key)
                .toList();
    }

    /** Waits until each key is known to be free or its holder has answered. A free key counts as this application's own. */
    private List<Answer> ask(Messages messages, KeyOwners owners, Set<Key> keys) {
        long deadline = System.nanoTime() + MAX_WAIT.toNanos();
        if (!isReadyBy(deadline)) {
            return List.of();
        }
        Map<Key, CompletableFuture<Answer>> answers = new HashMap<>();
        keys.forEach(key -> answers.put(key, new CompletableFuture<>()));
        Subscription listening = messages.listen(text -> owners.read(text)
                .forEach(answer ->
                        Optional.ofNullable(answers.get(answer.key())).ifPresent(each -> each.complete(answer))));
        try (listening) {
            MessageCodec.send(messages, List.of(KeyOwners.QUESTION));
            answers.forEach((key, answer) -> locks.holder(key).thenAccept(holder -> {
                if (holder.isEmpty()) {
                    answer.complete(new Answer(key, Optional.empty()));
                }
            }));
            await(CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new)), deadline);
        }
        return answers.values().stream()
                .filter(CompletableFuture::isDone)
                .map(CompletableFuture::join)
                .toList();
    }

    /** Waits only for the first attempt to connect, so a lock service that is down delays no start. */
    private boolean isReadyBy(long deadline) {
        CompletableFuture<Void> tried = new CompletableFuture<>();
        Runnable look = () -> {
            if (!locks.condition().equals(Condition.connecting())) {
                tried.complete(null);
            }
        };
        Subscription listening = locks.listen(_ -> look.run());
        try (listening) {
            look.run();
            await(tried, deadline);
        }
        return locks.condition().phase() == Condition.Phase.READY;
    }

    private static void await(CompletableFuture<?> done, long deadline) {
        try {
            done.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException _) {
            // If another application does hold the key, both report SHARED_KEY later.
        }
    }

    private static void refuseOtherHolders(List<Answer> answers) {
        for (Answer answer : answers) {
            if (answer.otherApplication().isPresent()) {
                throw new SetupException(
                        "The application " + answer.otherApplication().get() + " holds the key " + answer.key()
                                + " for a bean of another class. This application has no namespace, so its own work would never run.",
                        "Give this application a highlander.namespace of its own. Stop all its old instances first, because they would"
                                + " run beside the new ones. If both are meant to share the key, as after a rename, set"
                                + " highlander.namespace=default. Both then report SHARED_KEY while they run under different names.");
            }
        }
    }

    @Override
    public void close() {
        answering.close();
    }
}
