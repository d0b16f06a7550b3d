package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.CarelessHandle;
import dev.highlander.embedded.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class LinkTest {
    @Test
    void an_abort_ends_the_session_behind_a_pool_that_ignores_it() throws SQLException {
        try (Connection driver =
                DriverManager.getConnection(PostgresServer.shared(18).url())) {
            CarelessHandle handle = new CarelessHandle(driver);

            new Connector.Link(handle.connection(), Connector.Waker.NONE).abort();

            assertThat(driver.isClosed()).isTrue();
            assertThat(handle.isReturned()).isTrue();
        }
    }
}
