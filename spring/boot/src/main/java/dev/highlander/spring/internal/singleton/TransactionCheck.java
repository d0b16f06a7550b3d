package dev.highlander.spring.internal.singleton;

import dev.highlander.spring.internal.SetupException;
import dev.highlander.supervisor.Restart;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * Finds two mistakes with {@code @Transactional}. A loop may run in one endless transaction. Or it may call a transactional
 * method of its own bean, which bypasses the proxy and gets no transaction.
 */
final class TransactionCheck {
    private static final System.Logger LOG = System.getLogger("dev.highlander.spring");

    /** An annotation and its attribute for the propagation. Both are names, because the library may be absent. */
    private record Kind(String annotation, String propagation) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("org.springframework.transaction.annotation.Transactional", "propagation"),
            new Kind("jakarta.transaction.Transactional", "value"));

    private static final Set<String> WITHOUT = Set.of("SUPPORTS", "NOT_SUPPORTED", "NEVER");

    private TransactionCheck() {}

    /**
     * Checks {@code entry}, a method of {@code type} that is called once for each start of a singleton. If AspectJ {@code weaves} the
     * transactions in, no call can bypass them.
     *
     * @throws SetupException if it is an endless loop in one transaction
     */
    static void check(String origin, Class<?> type, Method entry, Restart restart, boolean weaves) {
        MethodCalls calls = MethodCalls.in(type);
        if (!isTransactional(entry)) {
            if (!weaves) {
                warnOfBypass(origin, calls, entry);
            }
        } else if (restart == Restart.ALWAYS || calls.neverReturns(entry)) {
            throw SingletonProblems.endlessTransaction(origin);
        }
    }

    private static void warnOfBypass(String origin, MethodCalls calls, Method entry) {
        String missed = calls.onThis(entry).stream()
                .filter(TransactionCheck::isTransactional)
                .map(method -> method.getName() + "()")
                .distinct()
                .collect(Collectors.joining(", "));
        if (!missed.isEmpty()) {
            LOG.log(
                    Level.WARNING,
                    "{0} calls {1} of the same bean, so the @Transactional of the called method has no effect: Spring begins a"
                            + " transaction only for calls from other beans. Begin it with a TransactionTemplate, or move the"
                            + " called method to another bean.",
                    origin,
                    missed);
        }
    }

    /** The method's annotation overrides that of its class. The annotation of a class does not cover private methods. */
    private static boolean isTransactional(Method method) {
        return transaction(MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY))
                .or(() -> Modifier.isPrivate(method.getModifiers())
                        ? Optional.empty()
                        : transaction(
                                MergedAnnotations.from(method.getDeclaringClass(), SearchStrategy.TYPE_HIERARCHY)))
                .filter(propagation -> !WITHOUT.contains(propagation))
                .isPresent();
    }

    /** Returns the propagation that the annotations ask for. */
    private static Optional<String> transaction(MergedAnnotations annotations) {
        return KINDS.stream()
                .flatMap(kind -> Stream.of(annotations.get(kind.annotation))
                        .filter(MergedAnnotation::isPresent)
                        .map(found -> found.getValue(kind.propagation)
                                .map(Object::toString)
                                .orElse("")))
                .findFirst();
    }
}
