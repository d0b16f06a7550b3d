package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;
import static org.springframework.test.util.ReflectionTestUtils.getField;
import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.embedded.Ports;
import dev.highlander.jdbc.JdbcLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.Namespace;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.HighlanderProperties;
import dev.highlander.spring.internal.SetupException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

/**
 * Records where each mix of properties and beans keeps its keys. Never change a row: in an upgrade, old and new instances would then
 * keep their keys in different places, and run two copies. No server is needed, because locks open without one.
 *
 * <p>In a row, {@code @name=} is a data source bean, {@code BOOT=} a database that Boot connects to, and {@code TEST} marks a test.
 * All other words are properties, without their prefix {@code highlander}.
 */
@Tag("slow")
class ChosenLockServiceTest {
    private final String host = "127.0.0.1:" + Ports.take();

    @TempDir
    Path folder;

    @TestFactory
    Stream<DynamicTest> chooses() {
        return rows("""
                @one=PG/a                                               | advisory locks at PG/a, namespace default
                @one=PG/a TEST namespace=n                              | advisory locks at PG/a, namespace n
                @one=PG/a BOOT=PG/b locks=postgres postgres.url=        | advisory locks at PG/a, namespace default
                @one=PG/a cluster.name=c jdbc.schema=s redis.servers=1  | advisory locks at PG/a, namespace default
                @one=PG/a postgres.ledger=on postgres.ledger-schema=    | advisory locks at PG/a, namespace default, ledger
                @one=PG/a postgres.ledger=true postgres.ledger-schema=s | advisory locks at PG/a, namespace default, ledger, schema s
                @one=PG/a @primary=PG/b                                 | advisory locks at PG/b, namespace default
                @one=PG/a @primary=PG/b postgres.data-source=one        | advisory locks at PG/a, namespace default
                @one=PG/a postgres.data-source=one postgres.url=PG/b    | advisory locks at PG/b, namespace default
                @one=MYSQL/a url=postgres://HOST/b namespace=n          | advisory locks at PG/b, namespace n
                BOOT=PG/b                                               | advisory locks at PG/b, namespace default
                @one=PG/a locks=jdbc postgres.url=PG/b                  | locks in tables at PG/a, namespace default
                @one=PG/a locks=jdbc postgres.ledger=true jdbc.schema=  | locks in tables at PG/a, namespace default
                @one=PG/a @two=PG/b locks=jdbc postgres.data-source=two | locks in tables at PG/b, namespace default
                @one=PG/a url=tables:PG/b jdbc.schema=s namespace=n     | locks in tables at PG/b, namespace n, schema s
                @one=MYSQL/a jdbc.schema=s namespace=n                  | locks in tables at MYSQL/a, namespace n, schema s
                @one=MYSQL/a postgres.job-records=true                  | locks in tables at MYSQL/a, namespace default
                locks=local local.directory=DIR postgres.url=PG/b       | locks of one machine in DIR, namespace default
                @one=PG/a url=file://DIR local.directory= lease=1ms     | locks of one machine in DIR, namespace default
                @one=MYSQL/a TEST local.directory=DIR                   | locks of one machine in TEMPORARY, namespace default
                TEST                                                    | locks of one machine in TEMPORARY, namespace default
                locks=redis spring.data.redis.url=redis://HOST/1        | locks in Redis at HOST/1, namespace default
                url=redis://HOST/2 spring.data.redis.url=redis://HOST/1 | locks in Redis at HOST/2, namespace default
                url=kubernetes:http://HOST?kubernetes-namespace=n       | locks in Kubernetes at http://HOST, namespace n, namespace default
                @one=PG/a locks=cluster cluster.bind=HOST cluster.peers=HOST spring.application.name=shop | locks of a cluster, shop at HOST, namespace default
                """, (given, place) -> assertThat(place(given)).isEqualTo(place));
    }

    @TestFactory
    Stream<DynamicTest> refuses() {
        return rows(
                """
                spring.data.redis.url=redis://HOST     | has no SQL database
                TEST locks=postgres                    | has no SQL database
                BOOT=MYSQL/a                           | is not a Postgres
                BOOT=PG/a locks=jdbc                   | needs a data source
                @one=PG/a @two=PG/b                    | (one, two)
                @one=PG/a postgres.data-source=two     | names "two"
                @one=PG/a postgres.ledger-schema=s     | the ledger is off
                @one=PG/a url=                         | highlander.url is empty
                @one=PG/a url=${UNSET}                 | placeholder
                @one=PG/a url=unknown:                 | "unknown:"
                @one=PG/a locks=redis                  | None of spring.data.redis.host
                @one=MYSQL/a locks=postgres            | lead to a Postgres
                @one=MYSQL/a postgres.ledger=true      | highlander.postgres.ledger is true
                @one=jdbc:h2:mem:a                     | in the memory
                @one=jdbc:odd:postgresql://HOST/a      | its driver "odd"
                postgres.url=MYSQL/a                   | Postgres of highlander.postgres.url
                url=PG/a postgres.url=PG/a             | and highlander.postgres.url
                url=PG/a postgres.data-source=one      | and highlander.postgres.data-source
                url=PG/a locks=jdbc                    | highlander.locks is jdbc
                url=tables:PG/a locks=postgres         | highlander.locks is postgres
                url=file://DIR/a local.directory=DIR/b | a setting names DIR/b
                url=cluster://a cluster.name=b cluster.bind=HOST cluster.peers=HOST | another one
                """,
                (given, reason) -> assertThatThrownBy(() -> place(given))
                        .isInstanceOf(SetupException.class)
                        .hasMessageContaining(reason));
    }

    private Stream<DynamicTest> rows(String table, BiConsumer<String, String> check) {
        return table.lines().map(row -> {
            String[] cells = row.replace("PG/", "jdbc:postgresql://HOST/")
                    .replace("MYSQL/", "jdbc:mysql://HOST/")
                    .replace("HOST", host)
                    .replace("DIR", folder.toString())
                    .split(" +\\| ", 2);
            return dynamicTest(row, () -> check.accept(cells[0], cells[1]));
        });
    }

    private static String place(String given) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton(InitializedDatabase.BEAN, new InitializedDatabase());
        MockEnvironment environment = new MockEnvironment();
        List<ApplicationDatabase> databases = new ArrayList<>();
        for (String word : given.split(" ", -1)) {
            String name = word.split("=", 2)[0];
            String value = word.substring(word.indexOf('=') + 1);
            if (name.equals("TEST")) {
                beans.registerSingleton(TestContextMark.BEAN, true);
            } else if (name.equals("BOOT")) {
                databases.add(new ApplicationDatabase(value, null, null));
            } else if (name.startsWith("@")) {
                RootBeanDefinition bean = new RootBeanDefinition(DataSource.class, () -> pool(value));
                bean.setPrimary(name.equals("@primary"));
                beans.registerBeanDefinition(name.substring(1), bean);
            } else {
                environment.setProperty(name.startsWith("spring.") ? name : "highlander." + name, value);
            }
        }
        HighlanderProperties properties =
                Binder.get(environment).bindOrCreate("highlander", HighlanderProperties.class);
        try (Locks locks = new LocksFactory(properties, beans, environment, databases).open()) {
            return describe(locks);
        } finally {
            beans.destroySingletons();
        }
    }

    private static DataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    /** Reads private fields, because locks that are not connected tell neither their schema nor their ledger. */
    private static String describe(Locks locks) {
        if (locks instanceof PostgresLocks) {
            Object settings = getField(locks, "settings");
            String where = invokeMethod(getField(locks, "connector"), "where");
            return "advisory locks at " + where + ", namespace " + ((Namespace) getField(settings, "namespace")).name()
                    + (getField(settings, "keepsLedger").equals(true) ? ", ledger" : "")
                    + schema(settings);
        }
        return locks instanceof JdbcLocks
                ? locks + schema(getField(locks, "directory"))
                : locks.toString().replaceFirst("\\S+highlander-\\d+,", "TEMPORARY,");
    }

    private static String schema(Object owner) {
        Object schema = getField(owner, "schema");
        return schema == null ? "" : ", schema " + schema;
    }
}
