package dev.highlander.internal.clash;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Claim;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Conditions;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@link Applications} for one node, and reports {@code SHARED_KEY}. It needs no thread, because it acts when the lock service
 * reports a text or a confirmed check.
 */
public final class KeyCollisionWatch {
    /** Asks for the nodes that claim no key. Nothing else listens in a node without a singleton, so it would seem frozen. */
    public static final String WHO_IS_IDLE = "list-idle";

    private static final String IDLE = "node-idle";
    private static final int HASH_DIGITS = 16;

    /** By the messages of each node, because these stay the same behind a wrapper of its locks. */
    private static final Map<Messages, Identity> IDENTITIES = Collections.synchronizedMap(new WeakHashMap<>());

    /** A node's effective {@code application} and {@code namespace}, wherever these settings came from. */
    public record Identity(String application, Namespace namespace) {}

    private final Namespace namespace;
    private final Conditions conditions;
    private final System.Logger log;

    @GuardedBy("this")
    private final IdentityHashMap<Claim, Key> claims = new IdentityHashMap<>();
    /** The claimed keys by their hashes; null after a change. Many nodes may ask at once, and there may be thousands of keys. */
    @GuardedBy("this")
    private @Nullable Map<String, Key> hashed;

    @GuardedBy("this")
    private boolean hasNews;
    // Used on the thread of the lock service's listeners.
    private Optional<Problem> shown = Optional.empty();

    public KeyCollisionWatch(Namespace namespace, Conditions conditions, System.Logger log) {
        this.namespace = namespace;
        this.conditions = conditions;
        this.log = log;
    }

    /** Begins to watch. If {@code application} is null, this JVM and the callers of this method give the name. */
    public void watch(Locks locks, @Nullable String application) {
        String name = application == null ? ApplicationName.ofThisJvm() : application;
        if (name == null) {
            return;
        }
        Applications applications = new Applications(name, namespace);
        Messages messages = locks.messages().orElseThrow();
        IDENTITIES.put(messages, new Identity(name, namespace));
        messages.listen(text -> {
            if (text.startsWith(Applications.INTRODUCTION)) {
                applications.heard(text, hashed(), locks.time().nanos());
                act(applications, locks, messages);
            } else if (text.equals(WHO_IS_IDLE) && hashed().isEmpty()) {
                MessageCodec.send(messages, List.of(idle(locks.node().name())));
            }
        });
        locks.listen(this::note);
        locks.listenToChecks(_ -> {
            if (locks.condition().phase() == Condition.Phase.READY && takeNews()) {
                applications.keysChanged();
            }
            act(applications, locks, messages);
        });
    }

    /** Empty if the lock service has no setting {@code application}, or if nothing identifies this one. */
    public static Optional<Identity> identityOf(Messages ofNode) {
        return Optional.ofNullable(IDENTITIES.get(ofNode));
    }

    /** The answer of {@code node} to {@link #WHO_IS_IDLE}. */
    public static String idle(String node) {
        return MessageCodec.message(IDLE, node);
    }

    /** The nodes that have given that answer. */
    public static Stream<String> idleIn(List<String> texts) {
        return MessageCodec.read(String.join(";", texts), IDLE, words -> words[1]).stream();
    }

    /** Counts {@code key} until the returned claim is withdrawn. Numeric keys don't count, because they exist to be shared. */
    public synchronized Claim add(Key key, Claim claim) {
        if (!(key.normal() instanceof Key.Named)) {
            return claim;
        }
        claims.put(claim, key);
        hashed = null;
        hasNews = true;
        return () -> {
            remove(claim);
            claim.withdraw();
        };
    }

    private synchronized void remove(Claim claim) {
        claims.remove(claim);
        hashed = null;
    }

    /** A node that was away may have missed an introduction. */
    private synchronized void note(Condition condition) {
        hasNews |= condition.phase() != Condition.Phase.READY;
    }

    private synchronized boolean takeNews() {
        boolean had = hasNews && !claims.isEmpty();
        hasNews = false;
        return had;
    }

    private synchronized Map<String, Key> hashed() {
        if (hashed == null) {
            hashed = new HashMap<>();
            for (Key key : claims.values()) {
                hashed.put(Sha256.of(key, namespace).substring(0, HASH_DIGITS), key);
            }
        }
        return hashed;
    }

    private void act(Applications applications, Locks locks, Messages messages) {
        MessageCodec.send(messages, applications.take(locks.time().nanos()));
        Optional<Problem> problem = applications.problem();
        if (!problem.equals(shown)) {
            shown = problem;
            problem.ifPresent(clash ->
                    log.log(System.Logger.Level.WARNING, "node " + locks.node().name() + ": " + clash));
            conditions.warn(this, problem.stream().toList(), Runnable::run);
        }
    }
}
