package dev.highlander.postgres.internal.url;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.jdbc.datasource.TermDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import java.sql.SQLException;
import java.util.List;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.tomcat.jdbc.pool.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PoolSetupTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SET ROLE App;                                           | app    | [old]
            set session role to "A;""p" -- ; set role other         | A;"p   | [old]
            /* why */ set role='App'; set time zone 'UTC'           | App    | [old]
            set role tom; set schema 'Orders'                       | tom    | [Orders]
            set session authorization app                           | app    | [old]
            set search_path = "$user",Orders, 'a b'                 |        | [$user, orders, a b]
            select pg_catalog.set_config('role', 'App', false)      | App    | [old]
            select set_config('search_path', 'A, "B"', false)       |        | [a, B]
            set role app; set role none; set search_path to default |        | []
            set role app; reset role                                |        | [old]
            set local role app; set role.kind = 'x'                 |        | [old]
            select '; set role app'; do $$ ; set role app; $$       |        | [old]
            """)
    void statements_mean_what_they_mean_to_postgres(String sql, String role, String path) {
        PoolSetup setup = PoolSetup.NONE.inSchema("old").after(sql);

        assertThat(setup.role()).isEqualTo(role);
        assertThat(setup.path()).hasToString(path);
    }

    @Test
    void each_pool_is_read_even_through_a_wrapper() throws SQLException {
        String url = "jdbc:postgresql://db.example/app"; // no pool here opens a connection
        String sql = "set role app; set search_path to orders";
        DataSource tomcat = new DataSource();
        tomcat.setUrl(url);
        tomcat.setInitSQL(sql);
        try (BasicDataSource dbcp = new BasicDataSource();
                AgroalDataSource agroal = AgroalDataSource.from(new AgroalDataSourceConfigurationSupplier()
                        .connectionPoolConfiguration(pool -> pool.maxSize(1)
                                .connectionFactoryConfiguration(
                                        factory -> factory.jdbcUrl(url).initialSql(sql))))) {
            dbcp.setUrl(url);
            dbcp.setDefaultSchema("orders");
            dbcp.setConnectionInitSqls(List.of("select 1", "set role app"));

            assertThat(List.of(tomcat, dbcp, agroal, TermDataSource.of(dbcp)))
                    .map(DataSourceSettings::setup)
                    .containsOnly(new PoolSetup("app", List.of("orders")));
        }
    }
}
