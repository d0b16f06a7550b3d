package dev.highlander.spring.internal.locks;

import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.JdbcSchema;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spring.ApplicationDatabase;
import java.util.Optional;
import javax.sql.DataSource;

/** Locks in tables of a SQL database; apart, so that nothing of them is loaded where they are absent. */
final class TablesService {
    private TablesService() {}

    /** HSQLDB can keep them in memory only. */
    static boolean worksOn(ApplicationDatabase server) {
        return JdbcSchema.databases().contains(JdbcUrls.kind(server.url()))
                && !JdbcUrls.kind(server.url()).equals("hsqldb");
    }

    static Locks open(DataSource source, Optional<String> schema, Lease lease, Namespace namespace, Node node) {
        JdbcLocks.Builder builder = JdbcLocks.builder()
                .dataSource(source)
                .lease(lease)
                .namespace(namespace)
                .node(node);
        return schema.map(builder::schema).orElse(builder).connect();
    }
}
