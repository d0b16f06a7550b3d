package dev.highlander.components;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.supervisor.ChildSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The part of a node's process that a {@link ComponentContract} controls. The component calls {@link #handle} about once a second. */
public final class ComponentNode {
    public static final String KEY = "orders";

    /** Longer than the default grace of a service, and than the timeout for a stop that the tests give each library. */
    private static final int SLOW_SECONDS = 12;

    /** Longer than it takes to lose a key and to settle, so only the outage grace prevents a halt or an overlap. */
    private static final int VERY_SLOW_SECONDS = 30;

    /** An order for the next piece of work. It is a file, which the handler deletes. */
    public enum Next {
        SLOW,
        VERY_SLOW,
        FATAL
    }

    public final String name;
    public final String locksUrl;

    /** The values of {@link ComponentContract#startBroker}. */
    public final List<String> arguments;

    private final Path folder;
    public final Journal journal;
    private final HikariDataSource pool = new HikariDataSource();

    public ComponentNode(String[] args) {
        name = args[0];
        folder = Path.of(args[1]);
        locksUrl = args[2];
        arguments = List.of(args).subList(4, args.length);
        journal = new Journal(folder.resolve("journal"));
        pool.setJdbcUrl(args[3]);
        pool.setMaximumPoolSize(3);
    }

    /** Runs {@code child} with all defaults. */
    public void run(ChildSpec child) throws IOException {
        obey(connect().start(child));
    }

    public Highlander connect() {
        return Highlander.connect(LockSettings.of(locksUrl).node(Node.named(name)));
    }

    /** Steps down for each empty line of the input, which ends with the test. */
    public void obey(Singleton singleton) throws IOException {
        singleton.listen(
                change -> journal.add(name, change.to().name(), change.reason().name()));
        journal.add(name, "ready", "");
        while (System.in.read() >= 0) {
            singleton.stepDown(Duration.ofSeconds(SLOW_SECONDS + 5));
        }
        Runtime.getRuntime().halt(0);
    }

    /** Does one piece of work, which needs the database. {@code die} kills the component, as an exception of its handler may. */
    public void handle(String work, Runnable die) {
        journal.add(name, "begin", work);
        try {
            useDatabase(work);
            if (takes(Next.FATAL, work)) {
                die.run();
            } else if (takes(Next.SLOW, work)) {
                block(SLOW_SECONDS);
            } else if (takes(Next.VERY_SLOW, work)) {
                block(VERY_SLOW_SECONDS);
            }
        } finally {
            journal.add(name, "end", work);
        }
    }

    private void useDatabase(String work) {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("select 1");
        } catch (SQLException e) {
            journal.add(name, "failed", work);
        }
    }

    private boolean takes(Next order, String work) {
        boolean isOrdered = folder.resolve(order.name()).toFile().delete();
        if (isOrdered) {
            journal.add(name, order.name(), work);
        }
        return isOrdered;
    }

    /** Stands for a slow call, which ignores interrupts as a read from a socket does. */
    public static void block(int seconds) {
        new CompletableFuture<>()
                .completeOnTimeout("answer", seconds, TimeUnit.SECONDS)
                .join();
    }

    public static void fail() {
        throw new IllegalStateException("The handler fails, as the test has ordered.");
    }
}
