package dev.highlander.jdbc;

import java.util.Objects;
import java.util.Optional;

/** The contract on a user's own database. It runs only by name, with the command in {@code samples/lock-service}. */
final class OwnDatabaseCheck extends JdbcContract {
    @Override
    String url() {
        return Objects.requireNonNull(System.getenv("CONTRACT_URL"), "Set CONTRACT_URL to a JDBC URL.");
    }

    @Override
    JdbcLocks.Builder builder() {
        JdbcLocks.Builder builder = JdbcLocks.builder();
        Optional.ofNullable(System.getenv("CONTRACT_USER")).ifPresent(builder::user);
        Optional.ofNullable(System.getenv("CONTRACT_PASSWORD")).ifPresent(builder::password);
        return Boolean.parseBoolean(System.getenv("CONTRACT_PORTABLE")) ? builder.portable() : builder;
    }
}
