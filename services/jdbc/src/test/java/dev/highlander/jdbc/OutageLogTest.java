package dev.highlander.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.jdbc.internal.sql.Problems;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the log says while the database restarts. */
final class OutageLogTest {
    @Test
    @Tag("slow")
    void each_cause_is_logged_once_although_all_have_one_code() {
        List<String> causes = List.of("Cause one", "Cause two", "Cause one", "Cause three");
        AtomicInteger attempts = new AtomicInteger();
        DataSource source = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {DataSource.class},
                (_, method, _) -> switch (method.getName()) {
                    case "getConnection" ->
                        throw new SQLException(causes.get(Math.min(attempts.getAndIncrement(), 3)), "08001");
                    case "isWrapperFor" -> false;
                    default -> throw new SQLException("not supported");
                });
        List<String> log = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("dev.highlander.jdbc");
        logger.setFilter(line -> log.add(Arrays.toString(line.getParameters())));
        try (JdbcLocks locks = JdbcLocks.connect(source)) {
            var _ = Nodes.awaitCondition(
                    locks,
                    now -> now.problem()
                            .filter(why -> why.what().contains("Cause three"))
                            .isPresent());
        } finally {
            logger.setFilter(null);
        }

        assertThat(String.join("\n", log))
                .containsOnlyOnce("Cause one")
                .containsOnlyOnce("Cause two")
                .containsOnlyOnce("Cause three");
    }

    @ParameterizedTest
    @CsvSource({
        "Public Key Retrieval is not allowed, 08001, 0, sslMode",
        "RSA public key is not available client side (option serverRsaPublicKeyFile not set), S1009, 0, sslMode",
        "Server shutdown in progress, 08S01, 1053, Nothing to do",
        "FATAL: the database system is shutting down, 57P03, 0, Nothing to do",
        "FATAL: terminating connection due to administrator command, 57P01, 0, Nothing to do"
    })
    void a_server_that_answers_need_not_be_started(String message, String state, int number, String advice) {
        var problem = Problems.of(new SQLException(message, state, number), "db");

        assertThat(problem.remedy()).contains(advice).doesNotContain("Start it");
        assertThat(Problems.isTemporary(problem) && Problems.isOutage(problem)).isTrue();
    }
}
