package dev.highlander.jdbc.internal.sql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.MySqlServer;
import dev.highlander.embedded.MySqlServer.Make;
import dev.highlander.internal.access.LeasedDirectory;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.lock.Namespace;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.Properties;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server that refuses some writes, or all. */
@Tag("thorough")
final class RestrictedServerTest {
    @Test
    void the_advised_update_works_with_safe_updates_and_a_visitor_sees_that_mariadb_is_read_only() throws Exception {
        Assumptions.assumeTrue(Make.MARIADB.isInstalled(), Make.MARIADB.missing());
        try (MySqlServer server = MySqlServer.start(Make.MARIADB);
                Connection connection = DriverManager.getConnection(server.url());
                Statement administrator = connection.createStatement()) {
            TablesTest.incarnation(TablesTest.open(connection));
            var directory =
                    (LeasedDirectory) new TableDirectory(new UrlConnector(server.url(), new Properties()), null, false)
                            .of(Namespace.DEFAULT);
            assertThat(directory.writeRefusal()).isEmpty();

            administrator.execute("set sql_safe_updates = 1");
            String remedy = Problems.leaseTooLong(Duration.ofHours(1), Duration.ofSeconds(10), null)
                    .remedy();
            assertThat(administrator.executeUpdate(remedy.split("\"", -1)[1])).isOne();

            administrator.execute("set global read_only = 1");
            assertThat(directory.writeRefusal()).get().asString().contains("read-only");
        }
    }
}
