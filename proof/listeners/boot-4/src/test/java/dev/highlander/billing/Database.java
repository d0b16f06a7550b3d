package dev.highlander.billing;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.PostgresServer;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The servers that keep the application's data and the locks. The application's user has no special rights. */
enum Database {
    POSTGRES,
    MARIADB;

    LocalServer start() {
        LocalServer server = switch (this) {
            case POSTGRES -> PostgresServer.builder().start();
            case MARIADB -> MySqlServer.start(MySqlServer.Make.MARIADB);
        };
        List<String> setUp = switch (this) {
            case POSTGRES -> List.of("create role app login password 'app'", "create database app owner app");
            case MARIADB -> List.of("create user app identified by 'app'", "grant all on app.* to app");
        };
        setUp.forEach(new JdbcTemplate(new DriverManagerDataSource(server.url(server.port())))::execute);
        return server;
    }

    String urlOfApplication(int port) {
        return "jdbc:" + (this == POSTGRES ? "postgresql" : "mariadb") + "://127.0.0.1:" + port
                + "/app?user=app&password=app" + (this == MARIADB ? "&sslMode=DISABLED" : "");
    }
}
