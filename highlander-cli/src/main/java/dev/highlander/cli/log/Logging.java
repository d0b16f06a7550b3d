package dev.highlander.cli.log;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.TimeZone;
import picocli.CommandLine.Option;

/**
 * The options for the log on standard error. The first logger reads them from system properties, so call
 * {@link #configure()} before anything logs.
 */
public final class Logging {
    private static final String LEVEL = "highlander.log.level";
    private static final String FORMAT = "highlander.log.format";
    /** The level of SLF4J's own messages, such as the warning that two threads began to log at once. */
    private static final String INTERNAL = "slf4j.internal.verbosity";

    private static final String WITHOUT_ADVICE = "highlander.log.withoutAdvice";

    /** The logger that recommends the setting {@code listen}. */
    static final String ADVICE = "dev.highlander.advice";

    /** The loggers that are shown without {@code -v}: requests of other nodes and operators, ends of outages, and advice on settings. */
    static final List<String> ALWAYS_SHOWN = List.of("dev.highlander.requests", "dev.highlander.lock.outage", ADVICE);

    /** The logger of jobs, whose warnings are shown without {@code -v}. They name each tick that does not run. */
    static final String JOBS = "dev.highlander.job";

    private static final ZoneId ZONE_OF_JAVA = ZoneId.systemDefault();

    @Option(
            names = {"-v", "--verbose"},
            order = 90,
            description = "Log what happens; -vv logs more.")
    private boolean[] verbose = {};

    @Option(
            names = "--log",
            paramLabel = "FORMAT",
            order = 91,
            converter = LogFormat.Converter.class,
            description =
                    "The format of the log on standard error: text, or json for one object per line. Default: text.")
    private LogFormat format = LogFormat.TEXT;

    public LogFormat format() {
        return format;
    }

    /**
     * Sets the JVM's time zone to UTC, while log lines keep the machine's zone. The Postgres driver sends the JVM's zone to the
     * server, and the server refuses a connection with a zone that it does not know.
     */
    public static void keepZone() {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC")); // after ZONE_OF_JAVA, which is read when this class is loaded
    }

    static ZoneId zone() {
        return MachineZone.find(System.getenv(), Path.of("/")).orElse(ZONE_OF_JAVA);
    }

    public void configure() {
        System.setProperty(LEVEL, verbose.length == 0 ? "ERROR" : verbose.length == 1 ? "INFO" : "DEBUG");
        System.setProperty(FORMAT, format.name());
        System.setProperty(INTERNAL, "ERROR");
        System.setProperty(JulSetup.PROPERTY, JulSetup.class.getName());
        if (format == LogFormat.JSON) {
            // The JVM would otherwise print the exception itself, on many lines.
            Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> System.getLogger("dev.highlander.cli")
                    .log(Level.ERROR, "A thread has crashed because of a bug: " + thread.getName(), thrown));
        }
    }

    /** For a command that has no use for {@code listen}. Call this before anything is logged. */
    public void leaveOutAdvice() {
        System.setProperty(WITHOUT_ADVICE, "true");
    }

    static boolean hasAdvice() {
        return !Boolean.getBoolean(WITHOUT_ADVICE);
    }

    static String chosenLevel() {
        return System.getProperty(LEVEL, "ERROR");
    }

    static LogFormat chosenFormat() {
        return LogFormat.valueOf(System.getProperty(FORMAT, LogFormat.TEXT.name()));
    }
}
