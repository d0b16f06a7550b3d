package dev.highlander.cli;

import ch.qos.logback.classic.spi.LogbackServiceProvider;
import org.slf4j.LoggerFactory;

/** Logback, set up while another thread logs. */
public final class BusyProvider extends LogbackServiceProvider {
    static final String MEANWHILE = "logged meanwhile";

    @Override
    public void initialize() {
        Thread other =
                new Thread(() -> LoggerFactory.getLogger("dev.highlander.other").info(MEANWHILE));
        other.start();
        try {
            other.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException("This thread was interrupted unexpectedly.", e);
        }
        super.initialize();
    }
}
