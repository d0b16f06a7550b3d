package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.Highlander;
import dev.highlander.lock.Lease;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class StageWatchTest {
    private final FakeLocks locks =
            FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic();

    @Test
    @Tag("thorough")
    void staging_and_production_each_warn_once_and_report_no_problem() {
        try (Log log = Log.of("dev.highlander.spring")) {
            stage("staging")
                    .run(staging -> stage("production").run(production -> {
                        await().atMost(Duration.ofMinutes(2))
                                .until(() -> warnings(log).size() >= 2);

                        assertThat(production.getBean(Highlander.class).locks().problems())
                                .isEmpty();
                    }));

            assertThat(warnings(log))
                    .satisfiesExactlyInAnyOrder(
                            line -> assertThat(line).contains("[staging]"),
                            line -> assertThat(line).contains("[production]"));
        }
    }

    private ApplicationContextRunner stage(String name) {
        return Fakes.on(locks)
                .withPropertyValues("spring.application.name=shop")
                .withInitializer(context -> context.getEnvironment().setActiveProfiles(name))
                .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:postgresql://127.0.0.1/" + name))
                .withBean("orders", ChildSpec.class, () -> ChildSpec.task("orders", new CountDownLatch(1)::await))
                .withBean("mail", ChildSpec.class, () -> ChildSpec.task("mail", new CountDownLatch(1)::await));
    }

    private static List<String> warnings(Log log) {
        return log.all().stream().filter(line -> line.contains("namespace")).toList();
    }

    @Test
    void the_address_of_a_database_has_no_credentials() {
        String table = """
            jdbc:postgresql://db/shop?user=anna@db&password=se@cret                  | jdbc:postgresql://db/shop
            jdbc:mysql://anna:se@cret@db/shop                                        | db/shop
            jdbc:mysql://(host=db,user=anna,password=secret)/shop                    | jdbc:mysql://(host=db,,)/shop
            jdbc:oracle:thin:anna/"se;cret"@db:1521/shop                             | db:1521/shop
            jdbc:sqlserver://db;password={se;database=cret};databaseName=shop;user=a | jdbc:sqlserver://db;databaseName=shop
            jdbc:db2://db/shop:password=secret;user=anna;                            | jdbc:db2://db/shop:
            """;

        assertThat(table.lines().map(row -> row.split(" +\\| ")))
                .allSatisfy(row -> assertThat(JdbcUrls.address(row[0])).isEqualTo(row[1]));
    }
}
