/** Highlander's lock service in ordinary tables, through JDBC, and a data source whose connections end with a term. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules that it exports to are compiled later
module dev.highlander.jdbc {
    requires transitive dev.highlander.core;
    requires transitive java.sql;
    requires static org.jspecify;

    exports dev.highlander.jdbc;
    exports dev.highlander.jdbc.datasource;
    exports dev.highlander.jdbc.internal.connection to
            dev.highlander.postgres,
            dev.highlander.spring;
    exports dev.highlander.jdbc.internal.fence to
            dev.highlander.spring;
    exports dev.highlander.jdbc.internal.loan to
            dev.highlander.spring;
    exports dev.highlander.jdbc.internal.provider to
            dev.highlander.spring;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.jdbc.internal.provider.JdbcProvider;
}
