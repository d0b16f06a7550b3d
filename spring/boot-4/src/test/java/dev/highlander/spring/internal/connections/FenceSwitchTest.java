package dev.highlander.spring.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.job.Schedule;
import dev.highlander.lock.Lease;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The switch never does nothing in silence. */
@Tag("slow")
class FenceSwitchTest {
    private final ApplicationContextRunner application = Fakes.on(
                    FakeLocks.withLease(Time.system(), Lease.DEFAULT).automatic())
            .withPropertyValues("highlander.fence-transactions=true");

    @Test
    void the_strict_fence_is_refused_without_the_proxies() {
        application
                .withPropertyValues("highlander.abort-connections=false")
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasFieldOrPropertyWithValue("name", "highlander.fence-transactions"));
    }

    @Test
    void a_data_source_without_a_proxy_is_named() {
        try (Log log = Log.of("dev.highlander.spring")) {
            application
                    .withBean("finalLedger", DataSource.class, JdbcDataSource::new)
                    .run(context -> assertThat(log.all())
                            .filteredOn(line -> line.contains("finalLedger") && line.contains("fenced"))
                            .hasSize(1));
        }
    }

    @Test
    void a_data_source_is_named_once_if_the_lock_service_allows_two_copies() {
        String url = "jdbc:h2:mem:unfenced";
        try (Log log = Log.of("dev.highlander.postgres")) {
            application
                    .withBean(DataSource.class, () -> new DriverManagerDataSource(url))
                    .run(context -> {
                        CompletableFuture<Boolean> done = new CompletableFuture<>();
                        context.getBean(Highlander.class).schedule("billing", Schedule.oncePerTerm(), run -> {
                            context.getBean(DataSource.class).getConnection().close();
                            context.getBean(DataSource.class).getConnection().close();
                            done.complete(true);
                        });
                        done.get(2, TimeUnit.MINUTES);

                        assertThat(log.all())
                                .filteredOn(line -> line.contains(DriverManagerDataSource.class.getName()))
                                .hasSize(1);
                    });
        }
    }
}
