package dev.highlander.spring.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.Highlander;
import dev.highlander.jdbc.datasource.TermDataSource;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import dev.highlander.supervisor.ChildSpec;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** A data source bean should behave the same behind its proxy. */
@Tag("slow")
class DataSourceProxyTest {
    private static final String URL = "jdbc:h2:mem:proxies";

    @Test
    void hikari_evicts_the_connection_of_a_singleton() {
        Fakes.granted().withBean(HikariDataSource.class).run(context -> {
            HikariDataSource pool = context.getBean(HikariDataSource.class);
            pool.setJdbcUrl(URL);
            pool.setMaximumPoolSize(1);
            inSingleton(context, () -> {
                Connection evicted;
                try (Connection connection = pool.getConnection()) {
                    evicted = connection.unwrap(Connection.class);
                    pool.evictConnection(connection);
                }
                try (Connection connection = pool.getConnection()) {
                    return assertThat(connection.unwrap(Connection.class)).isNotSameAs(evicted);
                }
            });
        });
    }

    @Test
    void a_final_public_field_has_its_value() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted().withBean(Counting.class).run(context -> {
                Counting source = context.getBean(Counting.class);
                source.getConnection().close();
                assertThat(source.users).containsExactly("anybody");
            });
            assertThat(log.all()).noneMatch(line -> line.contains("field"));
        }
    }

    @Test
    void a_public_field_that_can_change_keeps_its_first_value_and_gets_a_warning() {
        try (Log log = Log.of("dev.highlander.spring")) {
            Fakes.granted().withBean("books", Switching.class).run(context -> {
                Switching source = context.getBean(Switching.class);
                source.setTenant("second");
                assertThat(source.getTenant()).isEqualTo("second");
                assertThat(source.tenant).isEqualTo("first");
            });
            assertThat(log.all())
                    .anyMatch(line -> line.contains("field tenant of the data source \"books\"")
                            && line.contains("getter and a setter"));
        }
    }

    /** Druid's pool is such a data source. */
    @Test
    void a_data_source_that_declares_its_own_type_of_connection_ties_those_of_callers_that_do_not_ask_for_that_type() {
        Fakes.granted().withBean(Narrowing.class).run(context -> {
            Narrowing narrow = context.getBean(Narrowing.class);
            DataSource plain = narrow;
            plain.getConnection().close();
            inSingleton(context, () -> {
                try (Connection tied = plain.getConnection();
                        JdbcConnection own = narrow.getConnection()) {
                    assertThat(own.isValid(60)).isTrue();
                    return assertThat(Proxy.isProxyClass(tied.getClass())).isTrue();
                }
            });
        });
    }

    @Test
    void spring_finds_the_connection_behind_its_own_proxy() {
        DataSource lazy = TermDataSource.of(new LazyConnectionDataSourceProxy(new Counting()));
        Fakes.granted()
                .run(context -> inSingleton(context, () -> {
                    try (Connection connection = lazy.getConnection()) {
                        return assertThat(DataSourceUtils.getTargetConnection(connection))
                                .isInstanceOf(JdbcConnection.class);
                    }
                }));
    }

    private static void inSingleton(ApplicationContext context, Callable<?> work) throws Exception {
        FutureTask<?> result = new FutureTask<>(work);
        var singleton = context.getBean(Highlander.class).start(ChildSpec.task("work", () -> {
            result.run();
            new CountDownLatch(1).await();
        }));
        try {
            result.get(2, TimeUnit.MINUTES);
        } finally {
            singleton.close();
        }
    }

    static class Counting extends AbstractDataSource {
        public final List<String> users = new ArrayList<>();

        @Override
        public Connection getConnection() throws SQLException {
            return getConnection("anybody", "");
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            users.add(user);
            return DriverManager.getConnection(URL);
        }
    }

    static class Switching extends Counting {
        public String tenant = "first";

        public String getTenant() {
            return tenant;
        }

        public void setTenant(String tenant) {
            this.tenant = tenant;
        }
    }

    static class Narrowing extends Counting {
        @Override
        public JdbcConnection getConnection() throws SQLException {
            return (JdbcConnection) super.getConnection();
        }
    }
}
