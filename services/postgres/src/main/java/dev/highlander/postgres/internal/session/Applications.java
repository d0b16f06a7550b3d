package dev.highlander.postgres.internal.session;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.internal.protocol.LockId;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether another application claims the same keys. Only one of the two would run its singletons, and the other
 * would wait without any warning.
 *
 * <p>A node introduces itself with {@code app NAME}. Nodes of other applications answer with {@code keys NAME LOCK…}. A
 * node that finds one of its keys there replies in the same way. Nodes of earlier versions ignore both. Numbered keys
 * don't count, because they exist to be shared. This class has no threads, no I/O and no clock.
 */
public final class Applications {
    private static final long SECOND_NANOS = 1_000_000_000L;
    /** A node that has met another application asks again this often, to see whether the application is still there. */
    private static final long AGAIN_NANOS = 60 * SECOND_NANOS;

    private static final long FORGOTTEN_NANOS = 3 * AGAIN_NANOS;
    private static final int LONGEST_NAME = 100;
    /** A notification has room for 8000 bytes. */
    private static final int LOCKS_A_MESSAGE = 300;

    private static final int MOST_MET = 1000;

    /** The JVM does not quote blanks in {@code C:\Program Files\orders.jar --port 80}. */
    private static final Pattern JAR_IN_A_FOLDER = Pattern.compile("\\S*[/\\\\].*?\\.jar(?=\\s|$)");

    /** A version, or the hash of a commit. */
    private static final Pattern VERSION = Pattern.compile("[-_.](v?[0-9]|[0-9a-f]{7,40}\\b).*");

    /** Jars and classes that start many applications, so that their names identify none. */
    private static final Pattern LAUNCHER =
            Pattern.compile("app|application|jboss-modules|main|quarkus-run|server|service|start"
                    + "|(com\\.sun|io\\.quarkus|jdk|org\\.(apache|codehaus|eclipse|jboss|springframework))\\..*");

    /** Classes that may be on the call stack between {@code connect()} and the application. */
    private static final Pattern BETWEEN = Pattern.compile("(dev\\.highlander|java|jdk|org\\.springframework)\\..*");

    private final String own;
    private final String namespace;
    private final Map<LockId, Met> met = new HashMap<>();
    private final List<String> toSay = new ArrayList<>();
    /** The keys of this node, if another application asked for them. */
    private Set<LockId> toAnswer = Set.of();

    private long nextAnswer;
    private boolean hasNewKeys;
    private boolean isIntroduced;
    private long lastIntroduction;

    /** Another application that claims a key of ours. */
    private record Met(Key key, String application, long at) {}

    Applications(String own, Namespace namespace) {
        this.own = encoded(own);
        this.namespace = namespace.name();
    }

    /**
     * Returns the main class of this JVM, or its jar without a version. For a launcher, it returns the caller's package.
     * Returns null if nothing identifies the application.
     */
    public static @Nullable String ofThisJvm() {
        List<String> callers = StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList());
        return of(System.getProperty("sun.java.command", ""), callers);
    }

    /** {@code callers} are the names of classes, the innermost first. */
    static @Nullable String of(String command, List<String> callers) {
        Matcher path = JAR_IN_A_FOLDER.matcher(command);
        String main = path.lookingAt() ? path.group() : command.strip().split("\\s", 2)[0];
        if (main.isEmpty() || main.startsWith("dev.highlander.")) {
            return null;
        }
        String name = main.endsWith(".jar") ? nameOfJar(main) : main;
        if (!LAUNCHER.matcher(name).matches()) {
            return name;
        }
        return callers.stream()
                .filter(caller -> !BETWEEN.matcher(caller).matches())
                .findFirst()
                .map(caller -> caller.contains(".") ? caller.substring(0, caller.lastIndexOf('.')) : caller)
                .orElse(name);
    }

    private static String nameOfJar(String path) {
        String jar = path.substring(Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1, path.length() - 4);
        String name = VERSION.matcher(jar).replaceFirst("");
        return name.isEmpty() ? jar : name;
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name.substring(0, Math.min(name.length(), LONGEST_NAME)), StandardCharsets.UTF_8);
    }

    /** Schedules an introduction, because keys were claimed or the session is new. */
    void keysChanged() {
        hasNewKeys = true;
    }

    /** {@code claimed} are the keys of this node. The map must not change later. */
    void heard(String payload, Map<LockId, Key> claimed, long now) {
        String[] words = payload.split(" ", -1);
        if (words.length < 2 || words[1].equals(own)) {
            return;
        }
        if (words[0].equals("app")) {
            toAnswer = claimed.keySet();
        } else if (words[0].equals("keys")) {
            compare(words, claimed, now);
        }
    }

    private void compare(String[] words, Map<LockId, Key> claimed, long now) {
        String other;
        try {
            other = URLDecoder.decode(words[1], StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return; // The message is not from a node.
        }
        Set<LockId> news = new HashSet<>();
        for (int i = 2; i < words.length && met.size() < MOST_MET; i++) {
            LockId lock = LockId.parse(words[i]);
            Key key = lock == null ? null : claimed.get(lock);
            if (key != null && met.put(lock, new Met(key, other, now)) == null) {
                news.add(lock);
            }
        }
        sayKeys(news); // The other application may not know yet.
    }

    private void sayKeys(Collection<LockId> locks) {
        List<String> all = locks.stream().map(LockId::wire).sorted().toList();
        for (int i = 0; i < all.size(); i += LOCKS_A_MESSAGE) {
            toSay.add("keys " + own + " "
                    + String.join(" ", all.subList(i, Math.min(all.size(), i + LOCKS_A_MESSAGE))));
        }
    }

    /**
     * Returns the messages to send now: at most one introduction and one answer a second. An application may open
     * thousands of singletons in a row, and after an outage all nodes introduce themselves at once.
     */
    List<String> take(long now) {
        if (!toAnswer.isEmpty() && now >= nextAnswer) {
            sayKeys(toAnswer);
            toAnswer = Set.of();
            nextAnswer = now + SECOND_NANOS;
        }
        long patience = hasNewKeys ? SECOND_NANOS : AGAIN_NANOS;
        if ((hasNewKeys || !met.isEmpty()) && (!isIntroduced || now - lastIntroduction >= patience)) {
            hasNewKeys = false;
            isIntroduced = true;
            lastIntroduction = now;
            toSay.add("app " + own);
            met.values().removeIf(other -> now - other.at >= FORGOTTEN_NANOS);
        }
        List<String> taken = List.copyOf(toSay);
        toSay.clear();
        return taken;
    }

    /** The keys that another application claims too, as a problem of this node. */
    Optional<Problem> problem() {
        return met.values().stream()
                .min(Comparator.comparing(other -> other.key.toString()))
                .map(first -> Problems.sharedKey(first.key, met.size() - 1, first.application, namespace));
    }
}
