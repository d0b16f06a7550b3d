package dev.highlander.jdbc.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbortTest {
    @Test
    void an_abort_has_succeeded_even_if_the_pool_then_fails_to_replace_the_connection() throws SQLException {
        List<String> callsOfDriver = new ArrayList<>();
        Connection driver = connection((proxy, method, arguments) -> callsOfDriver.add(method.getName()));
        Connection handle = connection((proxy, method, arguments) -> {
            if (!callsOfDriver.isEmpty()) {
                throw new SQLException("Cannot close connection (invalidating pooled object failed)");
            }
            return method.getName().equals("unwrap") ? driver : false;
        });

        Abort.inDriver(handle);

        assertThat(callsOfDriver).containsExactly("abort");
    }

    private static Connection connection(InvocationHandler calls) {
        return (Connection)
                Proxy.newProxyInstance(AbortTest.class.getClassLoader(), new Class<?>[] {Connection.class}, calls);
    }
}
