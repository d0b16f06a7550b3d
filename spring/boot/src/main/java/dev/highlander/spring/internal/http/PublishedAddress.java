package dev.highlander.spring.internal.http;

import dev.highlander.Highlander;
import dev.highlander.internal.node.FrameworkAccess;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;

/**
 * Keeps the address that this instance publishes in step with its web server. It starts after that server and before the singletons, and
 * stops between them.
 */
public final class PublishedAddress implements SmartLifecycle {
    public static final String BEAN = "highlanderPublishedAddress";

    /** Boot's web server begins to close its connections at {@code DEFAULT_PHASE - 1024}. */
    private static final int PHASE = DEFAULT_PHASE - 1023;

    private final Highlander highlander;
    private final Environment environment;
    private volatile boolean isRunning;

    public PublishedAddress(Highlander highlander, Environment environment) {
        this.highlander = highlander;
        this.environment = environment;
    }

    /** Boot sets this property when its web server has started. The event that it follows has another package in each line of Boot. */
    private @Nullable Integer port() {
        return environment.getProperty("local.server.port", Integer.class);
    }

    @Override
    public void start() {
        Integer port = port();
        if (port != null) {
            FrameworkAccess.useServerPort(highlander, port);
            isRunning = true;
        }
    }

    /**
     * Keeps the web server open until the callers know that the singletons have stopped. Until then it answers them with 421, after which
     * they may repeat even a POST. They may not if it closes the connection instead.
     */
    @Override
    public void stop() {
        isRunning = false;
        Duration delay = FrameworkAccess.timeToInformCallers(highlander);
        try {
            Thread.sleep(delay);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }
}
