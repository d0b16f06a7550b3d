/** Highlander's lock service on Postgres advisory locks. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the module that it exports to is compiled later
module dev.highlander.postgres {
    requires transitive dev.highlander.core;
    requires transitive java.sql;
    requires transitive dev.highlander.jdbc;
    requires org.postgresql.jdbc;
    requires static java.naming; // the compiler needs a supertype of the driver's data sources
    requires static org.jspecify;

    exports dev.highlander.postgres;
    exports dev.highlander.postgres.internal.provider to
            dev.highlander.spring;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.postgres.internal.provider.PostgresProvider;
}
