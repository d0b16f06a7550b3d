package dev.highlander.internal.parallel;

import dev.highlander.internal.log.LastingLog;
import dev.highlander.lock.Key;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Warns if a thread that is about to be interrupted waits for other threads, whose work Highlander can't stop. Only a wait in the
 * application's own code counts, because clients such as Kafka's wait for a future in each call.
 */
public final class AwaitedWorkers {
    /** Loops use the logger of jobs too, because users have configured that name. */
    private static final System.Logger LOG = LastingLog.named("dev.highlander.job");

    private static final Set<Key> WARNED = ConcurrentHashMap.newKeySet();

    private static final String WAIT_OF_LOOP = ".*\\.(FutureTask\\.get|invokeAll)";
    private static final String WAIT_OF_RUN =
            WAIT_OF_LOOP + "|.*\\.((CompletableFuture|ForkJoinTask)\\.(get|join)|CountDownLatch\\.await)";
    private static final String PLAIN_JDK = "(java\\.(lang|util)|jdk\\.internal\\.(misc|vm))\\..*";
    private static final String FRAMEWORK =
            "(java|jdk|kotlin|dev\\.highlander|org\\.springframework|io\\.micrometer)\\..*";

    private AwaitedWorkers() {}

    /** A loop is interrupted in each handover, so its stack is taken only if it may wait for a {@code FutureTask} or a fork-join pool. */
    public static void checkLoop(Key key, Thread thread, Executor logging) {
        Object blocker = LockSupport.getBlocker(thread);
        if (blocker instanceof FutureTask || (blocker == null && thread.getState() == Thread.State.WAITING)) {
            check(key, thread, WAIT_OF_LOOP, logging);
        }
    }

    public static void checkRun(Key key, Thread thread, Executor logging) {
        check(key, thread, WAIT_OF_RUN, logging);
    }

    private static void check(Key key, Thread thread, String wait, Executor logging) {
        if (!WARNED.contains(key)) {
            StackTraceElement[] stack = thread.getStackTrace();
            logging.execute(() -> warn(key, List.of(stack), wait));
        }
    }

    private static void warn(Key key, List<StackTraceElement> stack, String wait) {
        List<String> calls = stack.stream()
                .map(frame -> frame.getClassName() + "." + frame.getMethodName())
                .toList();
        List<String> ofJdk =
                calls.stream().takeWhile(call -> call.matches(PLAIN_JDK)).toList();
        if (ofJdk.stream().anyMatch(call -> call.matches(wait))
                && ofJdk.size() < calls.size()
                && ownPackages(calls).anyMatch(rootPackage(calls.get(ofJdk.size()))::equals)
                && WARNED.add(key)) {
            LOG.log(
                    Level.WARNING,
                    key + " was interrupted while it waited for other threads, at " + stack.get(ofJdk.size())
                            + ", so their work may go on beside the next copy. Give the items to"
                            + " Term.forEach(items, executor, maxParallel, task), which stops them with the singleton.");
        }
    }

    /** The application's code is the outermost that is no framework's. Spring may put wrappers around it, but then calls it by reflection. */
    private static Stream<String> ownPackages(List<String> calls) {
        return IntStream.of(calls.size(), calls.lastIndexOf("java.lang.reflect.Method.invoke"))
                .mapToObj(end -> calls.subList(0, Math.max(0, end)))
                .flatMap(inner -> inner.stream().filter(call -> !call.matches(FRAMEWORK)).reduce((_, b) -> b).stream())
                .map(AwaitedWorkers::rootPackage);
    }

    /** Returns {@code com.acme} for {@code com.acme.mail.Sender.send}. */
    private static String rootPackage(String call) {
        List<String> names = List.of(call.split("\\.", -1));
        return String.join(".", names.subList(0, Math.min(2, names.size() - 2)));
    }
}
