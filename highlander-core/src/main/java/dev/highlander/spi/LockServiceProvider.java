package dev.highlander.spi;

import dev.highlander.lock.LockSettings;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * One kind of lock service. Java programs, Spring Boot and the command line all find it by {@link java.util.ServiceLoader}.
 *
 * <p>All providers are instantiated whenever a URL is looked up, so only {@link #configure} should load their libraries.
 */
public interface LockServiceProvider {
    /** The name of this kind, in lower case. By default it is the scheme of its URLs. */
    String name();

    /** Whether {@code url} is meant for this kind, even if it has a mistake. No two providers may accept the same URL. */
    default boolean accepts(String url) {
        return url.regionMatches(true, 0, name() + ":", 0, name().length() + 1);
    }

    /** A typical URL, for the message about a URL that no provider accepts. */
    String example();

    /** The names that {@link LockSettings#set} may use with this kind. All others are refused before {@link #configure}. */
    default Set<String> settings() {
        return Set.of();
    }

    /**
     * Checks the URL and the settings, without connecting. {@link ServiceUrl} reads both. Ignore the node and the lease of
     * {@code settings}: {@link LockService#open} gets them as arguments.
     *
     * @throws IllegalArgumentException if the URL or a setting is wrong. The message must not contain a secret
     */
    LockService configure(LockSettings settings, Context context);

    /** The program that uses a lock service. The defaults are those of a plain Java program. */
    interface Context {
        /** A plain Java program. */
        Context PLAIN = new Context() {};

        /** The class loader that finds the providers. */
        default ClassLoader classLoader() {
            ClassLoader ofThread = Thread.currentThread().getContextClassLoader();
            return ofThread != null ? ofThread : LockServiceProvider.class.getClassLoader();
        }

        /** The environment variables. */
        default Map<String, String> environment() {
            return System.getenv();
        }

        /** The application's only object of {@code type}, such as a bean of Spring. */
        default <T> Optional<T> object(Class<T> type) {
            return Optional.empty();
        }

        /** Returns the sentence that tells the user how to turn on {@code setting}, one of {@link #settings()}. */
        default String howToTurnOn(String setting) {
            return "Add .set(\"" + setting + "\", \"true\") to the LockSettings.";
        }

        /** Completes a setting that is on. The command line adds its guard, or turns the setting off if it runs nothing. */
        default Listen listen(Listen configured) {
            return configured;
        }

        /** Tells the user of a setting that works, but is probably a mistake. */
        default void warn(String message) {
            System.getLogger("dev.highlander").log(System.Logger.Level.WARNING, message);
        }
    }
}
