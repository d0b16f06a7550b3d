package dev.highlander.kubernetes;

import dev.highlander.kubernetes.internal.KubernetesProvider;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Locks;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.LockServices;

/**
 * Opens locks on Leases, for a program that needs the {@link Locks} themselves. Others pass the same settings to
 * {@code Highlander.connect}.
 *
 * <pre>{@code
 * try (Locks locks = KubernetesLocks.connect(LockSettings.of("kubernetes:"));
 *         Highlander highlander = Highlander.with(locks)) {
 *     highlander.run("mail-relay", MailRelay::relay).await();
 * }
 * }</pre>
 */
public final class KubernetesLocks {
    private KubernetesLocks() {}

    /**
     * Returns at once, even if the API server is unreachable. The caller closes the locks.
     *
     * @param settings their URL is {@code kubernetes:} in a pod, and {@code kubernetes:ADDRESS?kubernetes-namespace=NAME} elsewhere
     * @throws IllegalArgumentException if the URL, a setting or a file of the service account is wrong
     */
    public static Locks connect(LockSettings settings) {
        KubernetesProvider provider = new KubernetesProvider();
        if (!provider.accepts(settings.url())) {
            throw new IllegalArgumentException(
                    "The URL does not begin with \"kubernetes:\". Pass other URLs to Highlander.connect.");
        }
        return LockServices.of(Context.PLAIN).configure(provider, settings).open(settings);
    }
}
