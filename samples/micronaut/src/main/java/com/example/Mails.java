package com.example;

import dev.highlander.Term;
import dev.highlander.jdbc.datasource.TermDataSource;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;

/** Stands for your own code, and counts mails in the table {@code sent}. */
@Singleton
public class Mails {
    private final DataSource dataSource;

    Mails(DataSource pool) {
        // Ends each wait for the database when the key is lost. Otherwise a frozen database would halt the JVM.
        // If transactions bind connections to threads, as in Micronaut Data, use "of" instead.
        this.dataSource = TermDataSource.ofPool(pool);
    }

    void sendNext(Term term) throws SQLException {
        try (Connection connection = dataSource.getConnection()) {
            try (Statement table = connection.createStatement()) {
                table.execute("create table if not exists sent (node text, token bigint)");
            }
            try (PreparedStatement insert = connection.prepareStatement("insert into sent values (?, ?)")) {
                insert.setString(1, term.node());
                insert.setLong(2, term.token());
                insert.execute();
            }
        }
    }
}
