package dev.highlander.twins;

import java.util.List;

/** How the applications reach their database. Each setup differs from {@link #POSTGRES} in what its name says. */
enum Setup {
    POSTGRES,
    TLS,
    PGBOUNCER,
    MARIADB,
    TOMCAT,
    VIRTUAL_THREADS,
    FENCE,
    KEEPALIVES,
    /** Has one connection for each job. */
    FULL_POOL,
    /** Each twin with Highlander has a standby that no fault strikes, and an {@code outlast} that a cut of a minute exceeds. */
    TWO_INSTANCES;

    Dialect dialect() {
        return this == MARIADB ? Dialect.MARIADB : Dialect.POSTGRES;
    }

    String urlOptions() {
        return switch (this) {
            // Far from each retransmission, so that the timeout never races with an answer.
            case TLS -> "&sslmode=require&socketTimeout=90";
            case PGBOUNCER -> "&prepareThreshold=0";
            default -> "";
        };
    }

    List<String> arguments() {
        return switch (this) {
            case PGBOUNCER -> List.of("--highlander.locks=jdbc");
            // This pool validates without a timeout, so chance would decide which work hangs on an idle connection.
            case TOMCAT ->
                List.of(
                        "--spring.datasource.type=org.apache.tomcat.jdbc.pool.DataSource",
                        "--spring.datasource.tomcat.initial-size=0");
            case VIRTUAL_THREADS -> List.of("--spring.threads.virtual.enabled=true");
            case FENCE -> List.of("--highlander.fence-transactions=true");
            case TWO_INSTANCES -> List.of("--highlander.outlast=10s");
            case FULL_POOL ->
                List.of("--spring.datasource.hikari.maximum-pool-size="
                        + Crew.JOBS.works().size());
            default -> List.of();
        };
    }
}
