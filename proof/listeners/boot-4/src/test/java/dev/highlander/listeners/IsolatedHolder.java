package dev.highlander.listeners;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.WhenStuck;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Loss;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * A holder of the key "billing" with a class loader of its own. Nodes that share their classes know each other's aborted sessions, so a
 * takeover between them would succeed without any mark.
 */
record IsolatedHolder(Consumer<List<String>> work, Runnable loss, Closeable node) implements Closeable {
    static final String SET_SAVEPOINT = "setSavepoint()";
    static final String ROLL_BACK_TO_SAVEPOINT = "rollback(savepoint)";

    /** @param runsRelease whether to use the jar in {@code -Ddrills.released}, if there is one, instead of this version */
    @SuppressWarnings("unchecked")
    static IsolatedHolder start(String url, boolean isStrict, boolean runsRelease) throws Exception {
        String first = runsRelease ? System.getProperty("drills.released", "") : "";
        List<URL> all = new ArrayList<>();
        for (String each :
                (first + File.pathSeparator + System.getProperty("java.class.path")).split(File.pathSeparator, -1)) {
            if (!each.isEmpty()) {
                all.add(Path.of(each).toUri().toURL());
            }
        }
        ClassLoader loader = new URLClassLoader(all.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            Object node = loader.loadClass(Node.class.getName())
                    .getConstructor(String.class, boolean.class)
                    .newInstance(url, isStrict);
            return new IsolatedHolder((Consumer<List<String>>) node, (Runnable) node, (Closeable) node);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Executes these statements in a transaction, which stays open unless they end it. */
    void begin(String... statements) {
        work.accept(List.of(statements));
    }

    void loseKey() {
        loss.run();
    }

    @Override
    public void close() throws IOException {
        node.close();
    }

    /** It has only the JDK's interfaces, because the two loaders share no others. */
    public static final class Node implements Consumer<List<String>>, Runnable, Closeable {
        private final FakeLocks locks = FakeLocks.withLease(Time.system(), Lease.of(Duration.ofHours(1)))
                .automatic();
        private final HikariDataSource pool = new HikariDataSource();
        private final CompletableFuture<List<String>> statements = new CompletableFuture<>();
        private final CompletableFuture<Boolean> executed = new CompletableFuture<>();
        private final Singleton singleton;

        public Node(String url, boolean isStrict) {
            pool.setJdbcUrl(url);
            pool.setDriverClassName(
                    switch (url.split(":", 3)[1]) {
                        case "mysql" -> "com.mysql.cj.jdbc.Driver";
                        case "mariadb" -> "org.mariadb.jdbc.Driver";
                        default -> "org.postgresql.Driver";
                    });
            pool.setMaximumPoolSize(1);
            DataSource source = isStrict ? TermDataSource.fenced(pool) : TermDataSource.of(pool);
            singleton = Highlander.with(FenceableLocks.of(locks, "shop"))
                    .whenStuck(WhenStuck.REPORT)
                    .run("billing", _ -> {
                        if (!executed.isDone()) {
                            execute(source, statements.get());
                        }
                        new CountDownLatch(1).await();
                    });
        }

        private void execute(DataSource source, List<String> all) {
            try {
                Connection connection = source.getConnection();
                connection.setAutoCommit(false);
                Savepoint savepoint = null;
                for (String sql : all) {
                    switch (sql) {
                        case SET_SAVEPOINT -> savepoint = connection.setSavepoint();
                        case ROLL_BACK_TO_SAVEPOINT -> connection.rollback(savepoint);
                        default -> connection.createStatement().execute(sql);
                    }
                }
                executed.complete(true);
            } catch (SQLException e) {
                executed.completeExceptionally(e);
            }
        }

        @Override
        public void accept(List<String> all) {
            statements.complete(all);
            executed.orTimeout(2, TimeUnit.MINUTES).join();
        }

        @Override
        public void run() {
            locks.lose(Key.of("billing"), Loss.CONFLICT);
        }

        @Override
        public void close() {
            singleton.close();
            locks.close();
            pool.close();
        }
    }
}
