package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.highlander.embedded.PostgresServer;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The application's role may not create tables in {@code public}, as is the default since Postgres 15, and owns the schema shop. */
@Tag("thorough")
class OwnSchemaTest {
    private static final String FLYWAY = "spring.flyway.default-schema=shop";

    private final PostgresServer server = PostgresServer.shared(18);
    private final String database = server.newDatabase();
    private final String role = "app_" + database;
    private final JdbcTemplate admin = new JdbcTemplate(new DriverManagerDataSource(server.url(database)));

    @BeforeEach
    void createShop() {
        admin.execute("create role " + role + " login password 'x'");
        createSchema("shop", "orders", "flyway_schema_history");
    }

    @Test
    void the_table_goes_to_the_default_schema_of_each_framework() {
        createSchema("billing", "invoices", "flyway_schema_history");
        for (String property : List.of(
                FLYWAY,
                "spring.flyway.schemas=shop,billing",
                "spring.liquibase.default-schema=SHOP",
                "spring.jpa.properties.hibernate.default_schema=`shop`")) {
            assertThat(schemasAfter(property)).as(property).containsExactly("shop");
            admin.execute("drop table shop.highlander_jobs");
        }
    }

    @Test
    void the_search_path_comes_first() {
        admin.execute("grant create on schema public to " + role);

        assertThat(schemasAfter(FLYWAY)).containsExactly("public");
    }

    @Test
    void a_schema_without_tables_or_of_a_tenant_gets_none() {
        createSchema("empty");
        assertThat(schemasAfter("spring.flyway.default-schema=empty")).isEmpty();
        assertThat(schemasAfter(FLYWAY, "spring.jpa.properties.hibernate.multi_tenant_connection_provider=Tenants"))
                .isEmpty();

        createSchema("second_tenant", "orders");
        assertThat(schemasAfter(FLYWAY)).isEmpty();
    }

    @Test
    void a_ledger_does_not_go_there() {
        node(
                locks -> soon().until(() -> !locks.problems().isEmpty()
                        && locks.problems().get(0).code().equals("LEDGER_MISSING")),
                FLYWAY,
                "highlander.postgres.ledger=true");

        assertThat(admin.queryForList("select tablename from pg_tables where tablename like 'highlander%'"))
                .isEmpty();
    }

    /** The third node knows no default schema. */
    @Test
    void nodes_with_different_default_schemas_or_none_share_one_table() {
        createSchema("billing", "invoices");
        String id = UUID.randomUUID().toString();
        node(old -> {
            assertThat(absence(old)).map(Problem::code).contains("JOBS_MISSING");
            node(
                    first -> node(
                            second -> {
                                // On two cores, this also blocks the only thread of Java 25's common pool.
                                var other = CompletableFuture.supplyAsync(() -> absence(second));
                                assertThat(absence(first)).isEmpty();
                                assertThat(other.join()).isEmpty();
                                assertThat(first.jobRecords().replace(id, "", "one"))
                                        .isTrue();
                                assertThat(second.jobRecords().readAll()).containsKey(id);
                            },
                            "spring.flyway.default-schema=billing"),
                    FLYWAY);
            assertThat(old.jobRecords().readAll()).containsKey(id);
        });

        assertThat(schemas()).hasSize(1);
    }

    @Test
    void an_emptied_schema_is_left_to_the_migrations() {
        node(
                locks -> {
                    JobRecords records = locks.jobRecords();
                    assertThat(absence(locks)).isEmpty();

                    admin.execute("drop table shop.orders, shop.flyway_schema_history, shop.highlander_jobs");
                    assertThatThrownBy(records::absence).hasMessageContaining("[SCHEMA_EMPTIED]");
                    assertThat(schemas()).isEmpty();

                    admin.execute("create table shop.flyway_schema_history ()");
                    assertThatThrownBy(records::absence).hasMessageContaining("[SCHEMA_EMPTIED]");
                    assertThat(absence(locks)).isEmpty();
                },
                FLYWAY);

        assertThat(schemas()).containsExactly("shop");
    }

    @Test
    void a_role_that_may_create_nothing_is_told_a_statement_that_the_role_of_the_migrations_can_execute() {
        String owner = "owner_" + database;
        admin.execute("create role " + owner + "; alter schema shop owner to " + owner);
        node(
                locks -> {
                    String remedy = absence(locks).orElseThrow().remedy();
                    assertThat(remedy).contains("migration");

                    admin.execute(
                            "set role " + owner + "; " + remedy.replaceFirst(".*? execute: (.*?)\\. To do .*", "$1"));

                    assertThat(absence(locks)).isEmpty();
                },
                FLYWAY);

        assertThat(schemas()).containsExactly("shop");
    }

    @Test
    void another_owner_of_the_schema_may_read_and_grant_the_table_and_nothing_else() {
        String owner = "\"Owner's " + database + "\"";
        admin.execute(
                "create role " + owner + "; alter schema shop owner to " + owner + "; grant all on schema shop to "
                        + role + "; grant all on all tables in schema shop to " + owner + " with grant option");
        try (Log log = Log.of("dev.highlander.postgres")) {
            assertThat(schemasAfter(FLYWAY)).containsExactly("shop");
            assertThat(log.all()).anyMatch(line -> line.contains(owner));
        }
        assertThat(grantsToOthers()).containsExactly("highlander_jobs SELECT true");
        admin.execute("set role " + owner + "; table shop.highlander_jobs; grant all on all tables in schema shop to "
                + role);

        admin.execute("drop table shop.highlander_jobs; alter role " + role + " set search_path = shop");
        assertThat(schemasAfter()).as("in a schema that no framework names").containsExactly("shop");
        assertThat(grantsToOthers()).containsExactly("highlander_jobs SELECT true");
    }

    private List<String> grantsToOthers() {
        return admin.queryForList(
                "select relname || ' ' || privilege_type || ' ' || is_grantable from pg_class, aclexplode(relacl)"
                        + " where relname like 'highlander%' and grantee <> relowner",
                String.class);
    }

    private void createSchema(String schema, String... tables) {
        admin.execute("create schema " + schema + " authorization " + role);
        for (String table : tables) {
            admin.execute("create table " + schema + "." + table + " ()");
        }
    }

    private void node(Consumer<Locks> test, String... properties) {
        String url = "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database;
        Fakes.plain()
                .withPropertyValues(properties)
                .withBean(DataSource.class, () -> new DriverManagerDataSource(url, role, "x"))
                .run(context -> test.accept(context.getBean(Locks.class)));
    }

    private static ConditionFactory soon() {
        return await().atMost(Duration.ofMinutes(2)).ignoreException(LocksUnavailableException.class);
    }

    /** The first use of the records creates their table. */
    private static Optional<Problem> absence(Locks locks) {
        return soon().until(locks.jobRecords()::absence, any -> true);
    }

    private List<String> schemasAfter(String... properties) {
        node(OwnSchemaTest::absence, properties);
        return schemas();
    }

    private List<String> schemas() {
        return admin.queryForList("select schemaname from pg_tables where tablename = 'highlander_jobs'", String.class);
    }
}
