package dev.highlander.spi;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.Key;
import dev.highlander.spi.LockServiceProvider.Context;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.BooleanSupplier;

/**
 * A label for the Kubernetes pod of this process. {@code highlander-kubernetes} implements it.
 *
 * <p>{@link #set} and {@link #remove} block for a few seconds at most, and return the problem if they fail. A removal may begin
 * while a call of {@code set} goes on.
 */
public interface PodLabel {
    /** The text before the equals sign. */
    String name();

    /**
     * Puts the label on this pod, and takes it from other pods that have it for {@code key}.
     *
     * @param runsHere whether the child still runs here. Ask it after reading a pod, and write only to the version that was read
     */
    Optional<Problem> set(Key key, BooleanSupplier runsHere);

    /** Takes the label from this pod. After a success, no write of an earlier {@link #set} can put it back. */
    Optional<Problem> remove(Key key);

    /** Makes labels. {@link ServiceLoader} finds it. */
    interface Provider {
        /** Does the work of {@link PodLabel#of}. */
        PodLabel of(String label, Map<String, String> environment);
    }

    /**
     * Reads {@code name=value}, and finds this pod by the environment variables. Does not connect.
     *
     * @throws IllegalArgumentException if the label is invalid, the pod is unknown, or the class path has no provider
     */
    static PodLabel of(String label, Map<String, String> environment) {
        for (Provider provider : ServiceLoader.load(Provider.class, Context.PLAIN.classLoader())) {
            return provider.of(label, environment);
        }
        throw new IllegalArgumentException("A pod label needs the dependency dev.highlander:highlander-kubernetes,"
                + " which is missing. Add it, and merge the files in META-INF/services if you shade jars into one.");
    }
}
