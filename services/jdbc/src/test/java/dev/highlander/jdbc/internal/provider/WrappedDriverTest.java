package dev.highlander.jdbc.internal.provider;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.jdbc.internal.connection.PublicUrl;
import dev.highlander.jdbc.internal.connection.UrlConnector;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Node;
import dev.highlander.spi.LockServiceProvider.Context;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.jdbc.PreferQueryMode;

/** A driver in front of another one, as in {@code jdbc:p6spy:mysql:}, must not hide the kind of database. */
@Tag("slow")
class WrappedDriverTest {
    @Test
    void the_wrapped_driver_gets_the_settings_that_locks_need() throws SQLException {
        Driver wrapper = new org.postgresql.Driver() {
            @Override
            public Connection connect(String url, Properties properties) throws SQLException {
                return url.startsWith("jdbc:p6spy:") ? super.connect(url.replace("p6spy:", ""), properties) : null;
            }
        };
        String url = PostgresServer.shared(18).url().replace("jdbc:", "jdbc:p6spy:");
        DriverManager.registerDriver(wrapper);
        try (Connection connection = new UrlConnector(url, new Properties()).open()) {
            assertThat(connection.unwrap(PGConnection.class).getPreferQueryMode())
                    .isEqualTo(PreferQueryMode.SIMPLE);
        } finally {
            DriverManager.deregisterDriver(wrapper);
        }
    }

    @Test
    void a_database_in_memory_gets_its_warning() {
        List<String> warnings = new ArrayList<>();
        Context context = new Context() {
            @Override
            public void warn(String message) {
                warnings.add(message);
            }
        };

        new JdbcProvider()
                .configure(LockSettings.of("jdbc:p6spy:h2:mem:wrapped"), context)
                .open(Node.here(), Lease.DEFAULT)
                .close();

        assertThat(warnings).singleElement().asString().contains("memory");
    }

    @Test
    void a_password_is_found_and_hidden_behind_any_wrapper() {
        assertThat(PublicUrl.of("jdbc:spy:mysql://app:se;cr=et@db/app")).isEqualTo("jdbc:spy:mysql://db/app");
        assertThat(PublicUrl.of("jdbc:spy:oracle:thin:app/secret")).doesNotContain("secret");
        assertThat(new JdbcProvider()
                        .configure(LockSettings.of("jdbc:spy:oracle:thin:app/secret@db:1521:app"), Context.PLAIN)
                        .urlHasSecret())
                .isTrue();
    }
}
