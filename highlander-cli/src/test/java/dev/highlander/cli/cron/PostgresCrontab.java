package dev.highlander.cli.cron;

import dev.highlander.embedded.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;

/** A crontab whose key is in a Postgres database of its own. */
abstract class PostgresCrontab extends Crontab {
    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private String url = server.libpqUrl(database);

    @Override
    void closePlace() {
        server.dropDatabase(database);
    }

    @Override
    Map<String, String> place() {
        return Map.of("DATABASE_URL", url, "HIGHLANDER_LEASE", "8s");
    }

    /** Lets later lines connect as a role that may use the present tables, and create none. */
    void loseTheRightToCreate() throws SQLException {
        String role = "cron_" + database;
        execute("create role " + role + " login password 'x'; grant all on all tables in schema public to " + role);
        url = "postgres://" + role + ":x@127.0.0.1:" + server.port() + "/" + database;
    }

    void execute(String sql) throws SQLException {
        try (Connection admin = DriverManager.getConnection(server.url(database));
                Statement statement = admin.createStatement()) {
            statement.execute(sql);
        }
    }
}
