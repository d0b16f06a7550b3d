package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.ApplicationDatabases;
import dev.highlander.spring.Fakes;
import dev.highlander.spring.HighlanderAutoConfiguration;
import dev.highlander.testkit.FakeLocks;
import dev.highlander.time.Time;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.SimpleThreadScope;

/** Highlander finds the application's database in Boot's connection details, or among several data sources. */
class ConnectionDetailsTest {
    @Test
    void a_second_data_source_that_is_injected_by_its_qualifier_only_is_not_in_the_way() {
        Fakes.plain()
                .withUserConfiguration(WithReports.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void a_refreshed_data_source_and_its_proxy_count_as_one() {
        new ApplicationContextRunner()
                .withInitializer(context -> {
                    context.getBeanFactory().registerScope("refresh", new SimpleThreadScope());
                    refreshed((BeanDefinitionRegistry) context.getBeanFactory());
                })
                .withConfiguration(AutoConfigurations.of(HighlanderAutoConfiguration.class))
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBeanNamesForType(DataSource.class)).hasSize(2);
                });
    }

    @Test
    void the_url_and_the_log_in_come_from_boot() {
        String url = "jdbc:h2:mem:details";
        Fakes.complete("DataSourceAutoConfiguration")
                .withBean(FakeLocks.class, () -> FakeLocks.withoutLease(Time.system()))
                .withPropertyValues(
                        "spring.datasource.url=" + url,
                        "spring.datasource.username=anna",
                        "spring.datasource.password=secret")
                .run(context -> assertThat(
                                context.getBean(ApplicationDatabases.class).all())
                        .containsExactly(new ApplicationDatabase(url, "anna", "secret")));
    }

    private static void refreshed(BeanDefinitionRegistry registry) {
        AbstractBeanDefinition orders = BeanDefinitionBuilder.genericBeanDefinition(
                        HikariDataSource.class, ConnectionDetailsTest::orders)
                .setScope("refresh")
                .getBeanDefinition();
        var proxy = ScopedProxyUtils.createScopedProxy(new BeanDefinitionHolder(orders, "dataSource"), registry, true);
        registry.registerBeanDefinition("dataSource", proxy.getBeanDefinition());
    }

    private static HikariDataSource orders() {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:postgresql://localhost:1/orders");
        return pool;
    }

    @Configuration(proxyBeanMethods = false)
    static class WithReports {
        @Bean
        DataSource dataSource() {
            return orders();
        }

        @Bean(defaultCandidate = false)
        DataSource reports() {
            JdbcDataSource source = new JdbcDataSource();
            source.setUrl("jdbc:h2:mem:reports");
            return source;
        }
    }
}
