package dev.highlander.cli.place;

import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.PrintableText;
import dev.highlander.cli.input.Settings;
import dev.highlander.spi.Listen;
import dev.highlander.spi.LockServiceProvider;
import dev.highlander.spi.LockServices;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Finds the provider of a lock service: in highlander's own jar, or else in the folder of {@code --drivers}. */
final class Providers {
    private static final ClassLoader OWN = Providers.class.getClassLoader();

    /** The command line, as a provider sees it. */
    record Context(
            ClassLoader classLoader, Map<String, String> environment, Settings settings, UnaryOperator<Listen> guarded)
            implements LockServiceProvider.Context {
        @Override
        public String howToTurnOn(String setting) {
            return "Give the option --" + setting + ".";
        }

        @Override
        public Listen listen(Listen configured) {
            return guarded.apply(configured);
        }

        @Override
        public void warn(String message) {
            settings.warn(message);
        }
    }

    private Providers() {}

    /** Returns the built-in provider that a short form names. */
    static LockServiceProvider named(String name, Settings settings) {
        return in(OWN, settings).named(name).orElseThrow();
    }

    /**
     * Returns the provider for the URL of {@code --locks}. Opens the jars in {@code folder} only if no built-in provider
     * accepts the URL.
     *
     * @throws FailedException if no provider accepts the URL
     */
    static LockServiceProvider accepting(String url, Path folder, Settings settings) {
        try {
            Optional<LockServiceProvider> builtIn = in(OWN, settings).accepting(url);
            return builtIn.isPresent()
                    ? builtIn.get()
                    : in(Drivers.lockServices(folder), settings).provider(url);
        } catch (IllegalArgumentException e) {
            String where = " Jars of further lock services go into " + PrintableText.of(folder.toString())
                    + ", or into the folder that --drivers names.";
            boolean hasScheme = url.matches("(?s)[A-Za-z][A-Za-z0-9+.-]*:.*");
            throw FailedException.invalid(settings.shown("locks"), e, hasScheme ? where : "");
        }
    }

    private static LockServices in(ClassLoader loader, Settings settings) {
        return LockServices.of(new Context(loader, Map.of(), settings, UnaryOperator.identity()));
    }
}
