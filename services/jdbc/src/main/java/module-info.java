/** Highlander's lock service in ordinary tables, through JDBC, and a data source whose connections end with a term. */
@org.jspecify.annotations.NullMarked
module dev.highlander.jdbc {
    requires transitive dev.highlander.core;
    requires transitive java.sql;
    requires static org.jspecify;

    exports dev.highlander.jdbc;
    exports dev.highlander.jdbc.datasource;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.jdbc.internal.provider.JdbcProvider;
}
