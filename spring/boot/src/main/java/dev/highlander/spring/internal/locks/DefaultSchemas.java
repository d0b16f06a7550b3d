package dev.highlander.spring.internal.locks;

import dev.highlander.spring.internal.Beans;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/** Reads the default schemas of Flyway, Liquibase and Hibernate from the application's properties. */
final class DefaultSchemas {
    /** The types of beans that give each tenant a schema. */
    private static final List<String> OF_TENANTS = List.of(
            "org.hibernate.engine.jdbc.connections.spi.MultiTenantConnectionProvider",
            "liquibase.integration.spring.MultiTenantSpringLiquibase");

    private DefaultSchemas() {}

    /** Returns none if the application has a schema for each tenant, because its default may then be a tenant's. */
    static List<String> of(Binder binder, ConfigurableListableBeanFactory beans) {
        Map<String, String> jpa = binder.bind("spring.jpa.properties", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of);
        if (jpa.containsKey("hibernate.multi_tenant_connection_provider")
                || OF_TENANTS.stream().anyMatch(type -> Beans.hasOne(beans, type))) {
            return List.of();
        }
        Stream<String> ofFlyway = Stream.concat(
                        texts(binder, "spring.flyway.default-schema"), texts(binder, "spring.flyway.schemas"))
                .limit(1);
        Stream<String> others = Stream.concat(
                        texts(binder, "spring.liquibase.default-schema"),
                        Stream.ofNullable(jpa.get("hibernate.default_schema")))
                .map(name -> name.strip().replaceAll("^[\"`]|[\"`]$", ""))
                .flatMap(
                        name -> Stream.of(name, name.toLowerCase(Locale.ROOT))); // unlike Flyway, they may not quote it
        return Stream.concat(ofFlyway, others).distinct().toList();
    }

    private static Stream<String> texts(Binder binder, String property) {
        return binder.bind(property, Bindable.listOf(String.class)).orElseGet(List::of).stream()
                .filter(StringUtils::hasText);
    }
}
