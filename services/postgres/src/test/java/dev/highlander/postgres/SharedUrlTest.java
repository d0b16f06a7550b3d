package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.postgres.internal.url.ContainerUrl;
import dev.highlander.postgres.internal.url.ParsedUrl;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A URL belongs to the application, whose client or driver takes more than Postgres does. */
class SharedUrlTest {
    private static DatabaseUrl parse(String url) {
        return DatabaseUrl.parse(url, Map.of("HOME", "/none"));
    }

    /** As Prisma and Rails have them. */
    @Test
    void parameters_of_other_clients_are_left_out_with_a_remark() {
        DatabaseUrl url = parse("postgres://u@h/d?schema=public&pool=5&sslmode=require");

        assertThat(url.properties()).doesNotContainKeys("schema", "pool").containsEntry("sslmode", "require");
        assertThat(url.parsed().remark().orElseThrow()).contains("schema, pool");
        assertThat(parse("postgres://u@h/d").parsed().remark()).isEmpty();
    }

    @Test
    void a_pooler_that_another_client_is_told_of_deserves_a_word() {
        assertThat(parse("postgres://u@h/d?pgbouncer=true").parsed().remark().orElseThrow())
                .contains("use session mode");
    }

    @ParameterizedTest
    @ValueSource(strings = {"jdbc:p6spy:", "jdbc:otel:p6spy:", "jdbc:aws-wrapper:"})
    void a_driver_around_that_of_postgres_leads_where_that_does(String wrapper) {
        assertThat(parse(wrapper + "postgresql://h:5/d").jdbcUrl()).isEqualTo("jdbc:postgresql://h:5/d");
    }

    @Test
    void a_driver_that_makes_the_password_is_refused_with_what_to_do() {
        assertThatThrownBy(() -> parse("jdbc:aws-wrapper:postgresql://h/d?wrapperPlugins=failover,iam"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("connections(...)");
    }

    @Test
    void where_a_container_is_only_a_connection_tells() throws SQLException {
        assertThatThrownBy(() -> parse("jdbc:tc:postgresql:16:///app")).hasMessageContaining("Give its data source");

        Object started = answering(DatabaseMetaData.class, "jdbc:postgresql://localhost:32768/app?loggerLevel=OFF");
        ParsedUrl url = ContainerUrl.read(
                "jdbc:tc:postgresql:16:///app?user=u", (Connection) answering(Connection.class, started));

        assertThat(url.jdbcUrl()).isEqualTo("jdbc:postgresql://localhost:32768/app");
        assertThat(url.properties()).containsEntry("user", "u").containsEntry("password", "test");
    }

    /** Gives the same answer to all. */
    private static Object answering(Class<?> type, Object answer) {
        return Proxy.newProxyInstance(
                SharedUrlTest.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> answer);
    }
}
