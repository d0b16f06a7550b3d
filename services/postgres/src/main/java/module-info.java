/** Highlander's lock service on Postgres advisory locks. */
@org.jspecify.annotations.NullMarked
module dev.highlander.postgres {
    requires transitive dev.highlander.core;
    requires transitive java.sql;
    requires transitive dev.highlander.jdbc;
    requires org.postgresql.jdbc;
    requires static java.naming; // the compiler needs a supertype of the driver's data sources
    requires static org.jspecify;

    exports dev.highlander.postgres;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.postgres.internal.provider.PostgresProvider;
}
