package dev.highlander.cli.place;

import dev.highlander.Standstill;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.input.Settings;
import dev.highlander.jdbc.JdbcDirectory;
import dev.highlander.jdbc.JdbcDirectory.Held;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.UnavailableException;
import dev.highlander.lock.Guarantee;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tables of a SQL database.
 *
 * @param url where it is
 * @param schema the schema of the tables, or null where the connection decides
 * @param drivers the folder that has its driver
 * @param notReplicated whether somebody has promised that of its server
 * @param directory reads them, and remembers the last reading
 * @param warnings tells the user
 */
record JdbcPlace(
        Namespace namespace,
        String url,
        @Nullable String schema,
        Path drivers,
        boolean notReplicated,
        JdbcDirectory directory,
        Consumer<String> warnings)
        implements Place {
    /**
     * A parameter anywhere, {@code user:password@} after the slashes, or Oracle's {@code user/password@}. With SQL
     * Server, a port and parameters may follow the slashes too.
     */
    private static final Pattern PASSWORD = Pattern.compile(
            "(password\\d?|pwd|secret|token)\\s*=\\s*[^\\s&;,)]|//[^/@?]*:(?!\\d*;\\w+=)[^/@?]+@|^jdbc:oracle:[^/@]*/[^@]+@",
            Pattern.CASE_INSENSITIVE);

    /** H2 and HSQLDB in this process. Other URLs of theirs name a server. */
    private static final Pattern IN_MEMORY = Pattern.compile("jdbc:(h2|hsqldb):mem[A-Za-z]*:");

    private static final Pattern IN_A_FILE = Pattern.compile("jdbc:h2:(?!tcp:|ssl:)");

    /** Tables may allow only short leases. */
    private static final Lease VISIT = Lease.of(Duration.ofSeconds(2));

    /** Enough for a connection, and for two nodes that look for messages once a second. */
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    static JdbcPlace of(
            Namespace namespace,
            String url,
            @Nullable String schema,
            Path drivers,
            boolean notReplicated,
            Settings settings) {
        try {
            JdbcDirectory directory = schema == null ? new JdbcDirectory(url) : new JdbcDirectory(url, schema);
            return new JdbcPlace(namespace, url, schema, drivers, notReplicated, directory, settings::warn);
        } catch (IllegalArgumentException e) {
            throw FailedException.usage("Invalid value of " + settings.shown("jdbc-schema") + ": " + e.getMessage());
        }
    }

    boolean hasPassword() {
        return PASSWORD.matcher(url).find();
    }

    @Override
    public Locks open(Node node, Lease lease) {
        JdbcDrivers.find(url, drivers);
        warning().ifPresent(warnings);
        JdbcLocks.Builder builder =
                JdbcLocks.builder().url(url).namespace(namespace).node(node).lease(lease);
        if (schema != null) {
            builder.schema(schema);
        }
        return (notReplicated ? builder.notReplicated() : builder).connect();
    }

    /** A warning if other nodes can't see this database, or if Highlander is not tested on it. */
    private Optional<String> warning() {
        String remedy = " runs its own copy. Give --jdbc the URL of a server that all nodes reach, or use --local.";
        if (IN_MEMORY.matcher(url).lookingAt()) {
            return Optional.of(
                    "The database " + directory + " is in the memory of this process, so each process" + remedy);
        }
        if (IN_A_FILE.matcher(url).lookingAt()) {
            return Optional.of("The database " + directory + " is a file of this machine, so each machine" + remedy);
        }
        if (url.startsWith("jdbc:oracle:") || url.startsWith("jdbc:sqlserver:")) {
            return Optional.of(
                    "Highlander is not tested on Oracle and SQL Server. Try a failover before you rely on it.");
        }
        return Optional.empty();
    }

    @Override
    public Guarantee guarantee(Lease lease) {
        return JdbcLocks.guarantee(lease);
    }

    /** Connects as a node that claims nothing, since only nodes read the table of messages. */
    @Override
    public <T> T talk(Talk<T> talk) throws InterruptedException {
        try (Locks locks = open(Node.here(), VISIT)) {
            return talk.with(locks.messages().orElseThrow(), locks.notes(), PATIENCE);
        }
    }

    @Override
    public List<Row> read() {
        return rows(() -> directory.read(namespace));
    }

    @Override
    public List<Row> glance() {
        return rows(() -> directory.glance(namespace));
    }

    @Override
    public List<Standstill> standstills() {
        return Standstill.ofNotes(ask(() -> directory.notes(namespace)));
    }

    private interface Question<T> {
        T ask() throws InterruptedException;
    }

    private List<Row> rows(Question<List<Held>> question) {
        return ask(question).stream()
                .map(held -> Row.held(held.key(), held.silent() ? "silent" : "held", held.holder()))
                .toList();
    }

    private <T> T ask(Question<T> question) {
        JdbcDrivers.find(url, drivers);
        try {
            return question.ask();
        } catch (UnavailableException e) {
            throw new FailedException(ExitStatus.UNAVAILABLE, String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            throw new IllegalStateException("Nobody interrupts this thread.", e);
        }
    }

    @Override
    public String toString() {
        return "Tables at " + directory;
    }
}
