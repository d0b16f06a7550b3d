package dev.highlander.cli.log;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.logging.LogManager;

/**
 * Sends {@code java.util.logging}, which the Postgres driver uses, to Logback. The JDK's default would write to standard
 * error directly. {@link LogManager} creates this class at its first use.
 */
public final class JulSetup {
    /** The system property that names this class for {@link LogManager}. */
    static final String PROPERTY = "java.util.logging.config.class";

    public JulSetup() throws IOException {
        String level = switch (Logging.chosenLevel()) {
            case "DEBUG" -> "FINE";
            case "INFO" -> "INFO";
            default -> "WARNING";
        };
        String text = "handlers=org.slf4j.bridge.SLF4JBridgeHandler\n.level=" + level + "\n"
                + "org.postgresql.Driver.level=OFF\n"; // The driver would log any JDBC URL with its password.
        LogManager.getLogManager()
                .readConfiguration(new ByteArrayInputStream(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
