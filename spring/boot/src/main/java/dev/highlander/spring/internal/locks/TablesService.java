package dev.highlander.spring.internal.locks;

import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.jdbc.JdbcSchema;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.Listen;
import dev.highlander.spring.ApplicationDatabase;
import java.util.Optional;
import javax.sql.DataSource;

/** Opens locks in the tables of a data source. A separate class, because highlander-jdbc may be absent. */
final class TablesService {
    private TablesService() {}

    /** Whether the database supports the tables. HSQLDB does so only in memory. */
    static boolean worksOn(ApplicationDatabase server) {
        return JdbcSchema.databases().contains(JdbcUrls.kind(server.url()))
                && !JdbcUrls.kind(server.url()).equals("hsqldb");
    }

    static Locks open(
            DataSource source, Optional<String> schema, Lease lease, Namespace namespace, Node node, Listen listen) {
        JdbcLocks.Builder builder = JdbcLocks.builder()
                .dataSource(source)
                .lease(lease)
                .namespace(namespace)
                .node(node)
                .listen(listen);
        return schema.map(builder::schema).orElse(builder).connect();
    }
}
