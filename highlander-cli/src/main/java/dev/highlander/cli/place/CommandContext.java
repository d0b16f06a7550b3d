package dev.highlander.cli.place;

import dev.highlander.cli.input.Settings;
import dev.highlander.spi.LockServiceProvider;
import java.util.Map;

/** The command line, as the provider of a lock service sees it. */
record CommandContext(ClassLoader classLoader, Map<String, String> environment, Settings settings)
        implements LockServiceProvider.Context {
    @Override
    public void warn(String message) {
        settings.warn(message);
    }
}
