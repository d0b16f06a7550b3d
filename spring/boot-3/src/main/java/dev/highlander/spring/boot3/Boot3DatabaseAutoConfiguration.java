package dev.highlander.spring.boot3;

import dev.highlander.spring.ApplicationDatabase;
import dev.highlander.spring.ApplicationDatabases;
import dev.highlander.spring.ConditionalOnSwitch;
import dev.highlander.spring.HighlanderAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.jdbc.JdbcConnectionDetails;
import org.springframework.context.annotation.Bean;

/** Tells Highlander which databases Spring Boot 3 connects the application to. */
@AutoConfiguration(before = HighlanderAutoConfiguration.class)
@ConditionalOnClass(JdbcConnectionDetails.class)
@ConditionalOnSwitch("highlander.enabled")
public class Boot3DatabaseAutoConfiguration {
    /** Called by Spring. */
    public Boot3DatabaseAutoConfiguration() {}

    @Bean
    ApplicationDatabases highlanderApplicationDatabases(ObjectProvider<JdbcConnectionDetails> all) {
        return () -> all.stream()
                .map(details ->
                        new ApplicationDatabase(details.getJdbcUrl(), details.getUsername(), details.getPassword()))
                .toList();
    }
}
