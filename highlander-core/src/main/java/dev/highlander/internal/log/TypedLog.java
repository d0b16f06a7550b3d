package dev.highlander.internal.log;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/**
 * Logs the lines that the command {@code highlander} shows differently. A {@link System.Logger} passes on only text, so the command
 * sets a {@link Writer} to get the type and the fields of these lines.
 */
public final class TypedLog {
    public sealed interface Line {
        String text();
    }

    /** A line about one job. {@code predicate} is the rest of a sentence that begins with the job. */
    public record OfJob(String job, String predicate) implements Line {
        @Override
        public String text() {
            return "The job " + job + " " + predicate;
        }
    }

    /** The child of a singleton has ignored its kill. */
    public record IgnoredKill(String text) implements Line {}

    public interface Writer {
        void write(System.Logger log, Level level, Line line, @Nullable Throwable cause);
    }

    private static volatile Writer writer = TypedLog::write;

    private TypedLog() {}

    /** This is no lambda, because the JDK's logging prints the name of the calling method. */
    private static void write(System.Logger log, Level level, Line line, @Nullable Throwable cause) {
        log.log(level, line.text(), cause);
    }

    /** Sets the writer for the whole JVM. */
    public static void writeWith(Writer chosen) {
        writer = chosen;
    }

    public static void log(System.Logger log, Level level, Line line, @Nullable Throwable cause) {
        writer.write(log, level, line, cause);
    }
}
