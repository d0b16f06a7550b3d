package dev.highlander.postgres.internal.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.postgres.Nodes;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class AdmissionTest {
    /** Without these timeouts, the server would keep the session of a visitor that is cut off. */
    @Test
    void the_first_statement_of_a_visitor_sets_the_timeouts_of_its_session() throws SQLException {
        try (Nodes nodes = new Nodes();
                Connection connection = nodes.server.connect("postgres")) {
            assertThatThrownBy(() ->
                            Admission.admitVisitor(cutAfterOneStatement(connection), Connector.of(() -> connection)))
                    .isInstanceOf(SQLTimeoutException.class);

            assertThat(Query.one(connection, "show idle_session_timeout")).isEqualTo("10s");
            assertThat(Query.one(connection, "show transaction_timeout")).isEqualTo("10s");
        }
    }

    private static Connection cutAfterOneStatement(Connection connection) {
        AtomicBoolean cut = new AtomicBoolean();
        return (Connection) Proxy.newProxyInstance(
                AdmissionTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (self, method, arguments) -> {
                    if (method.getName().endsWith("Statement") && cut.getAndSet(true)) {
                        throw new SQLTimeoutException();
                    }
                    return method.invoke(connection, arguments);
                });
    }
}
