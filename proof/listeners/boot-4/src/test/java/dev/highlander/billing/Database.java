package dev.highlander.billing;

import dev.highlander.embedded.LocalServer;
import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.PostgresServer;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The servers that keep the application's data. The application's user has no special rights. */
enum Database {
    POSTGRES,
    MARIADB,
    /** Its URL names the server twice, as it would name a second one for a failover. */
    MYSQL;

    LocalServer start() {
        LocalServer server = switch (this) {
            case POSTGRES -> PostgresServer.builder().start();
            case MARIADB -> MySqlServer.start(MySqlServer.Make.MARIADB);
            case MYSQL -> MySqlServer.start(MySqlServer.Make.MYSQL);
        };
        List<String> setUp = switch (this) {
            case POSTGRES -> List.of("create role app login password 'app'", "create database app owner app");
            case MARIADB, MYSQL -> List.of("create user app identified by 'app'", "grant all on app.* to app");
        };
        setUp.forEach(new JdbcTemplate(new DriverManagerDataSource(server.url(server.port())))::execute);
        return server;
    }

    String urlOfApplication(int port) {
        String host = "127.0.0.1:" + port;
        String rest = "/app?user=app&password=app";
        return switch (this) {
            case POSTGRES -> "jdbc:postgresql://" + host + rest;
            case MARIADB -> "jdbc:mariadb://" + host + rest + "&sslMode=DISABLED";
            case MYSQL -> "jdbc:mysql://" + host + "," + host + rest;
        };
    }
}
