package dev.highlander.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.HighlanderProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class PropertyNameCheckTest {
    @Test
    void only_an_unknown_name_is_reported() {
        String table = """
            file,             highlander.namspace,                    highlander.namespace
            file,             highlander.ledger,                      highlander.postgres.ledger
            file,             highlander.postgres-url,                highlander.postgres.url
            file,             highlander.cluster.peer[0],             highlander.cluster.peers
            file,             highlander.standAside,
            file,             highlander.postgres.job_records,
            file,             highlander.cluster.peers[1],
            file,             highlander.postgres.properties.sslmode,
            file,             highlander.postgres.properties[a.b],
            file,             highlanders.count,
            systemProperties, highlander.leaes,                       highlander.lease
            systemProperties, highlander.version,
            variables,        HIGHLANDER_NAMSPACE,                    highlander.namespace
            variables,        HIGHLANDER_STANDASIDE,
            variables,        HIGHLANDER_STAND_ASIDE,
            variables,        HIGHLANDER_CLUSTER_PEERS_0_,
            variables,        HIGHLANDER_PORT,
            variables,        HIGHLANDER_,
            """;
        assertThat(table.lines().map(line -> line.split(", *", -1)))
                .allSatisfy(row -> assertThat(unknown(row[0], row[1], "x"))
                        .isEqualTo(row[2].isEmpty() ? Map.of() : Map.of(row[1], row[2])));
    }

    @Test
    void an_empty_section_is_no_typo() {
        assertThat(unknown("file", "highlander.postgres", "")).isEmpty();
    }

    @Test
    void no_variable_of_the_command_is_a_typo() throws IOException {
        String reference = Files.readString(Path.of("../../docs/reference/commands.md"));

        assertThat(Pattern.compile("(?:`--|HIGHLANDER_)([\\w-]+)")
                        .matcher(reference)
                        .results()
                        .map(found -> "HIGHLANDER_"
                                + found.group(1).toUpperCase(Locale.ROOT).replace('-', '_'))
                        .distinct())
                .hasSizeGreaterThan(30)
                .allSatisfy(name -> assertThat(unknown("variables", name, "x")).isEmpty());
    }

    /** Relaxed binding reads {@code HIGHLANDER_LEASE_PORT}, of a Service {@code highlander-lease}, as a part of {@code highlander.lease}. */
    @Test
    void the_variables_that_kubernetes_sets_for_a_service_are_no_typos_and_change_no_property() {
        Set<String> services = new TreeSet<>(Set.of("HIGHLANDER", "HIGHLANDER_UI", "HIGHLANDER_CLUSTER_PEERS"));
        PropertyNameCheck.KNOWN.forEach(name -> services.add(
                "HIGHLANDER_" + name.split("[.]", -1)[0].replace('-', '_').toUpperCase(Locale.ROOT)));
        Map<String, Object> variables = new HashMap<>();
        for (String service : services) {
            for (String rest :
                    List.of("SERVICE_HOST", "SERVICE_PORT", "SERVICE_PORT_HTTP", "PORT", "PORT_80_TCP_ADDR")) {
                variables.put(service + "_" + rest, "tcp://10.0.0.1:80");
            }
        }
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new SystemEnvironmentPropertySource("systemEnvironment", variables));

        assertThat(new PropertyNameCheck(environment).unknown()).isEmpty();
        assertThat(Binder.get(environment).bindOrCreate("highlander", HighlanderProperties.class))
                .isEqualTo(new Binder().bindOrCreate("highlander", HighlanderProperties.class));
        assertThat(DeclaredProperties.names())
                .noneMatch(name -> Binder.get(environment)
                        .bind(name, DeclaredProperties.asText(name))
                        .isBound());
    }

    private static Map<String, String> unknown(String source, String name, Object value) {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment
                .getPropertySources()
                .addFirst(
                        source.equals("variables")
                                ? new SystemEnvironmentPropertySource(source, Map.of(name, value))
                                : new MapPropertySource(source, Map.of(name, value)));
        return new PropertyNameCheck(environment).unknown();
    }
}
