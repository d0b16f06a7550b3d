package dev.highlander.spring.internal;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Refuses a Spring Boot before 3.2. It runs before any bean is defined, because those would fail with a missing class or method. */
public final class BootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        String version = String.valueOf(SpringBootVersion.getVersion());
        if (version.matches("([12]|3\\.[01])\\..*")) {
            throw new SetupException(
                    "Highlander's starter works with Spring Boot 3.2 to 3.5 and 4, and this application has " + version
                            + ".",
                    "Upgrade Spring Boot, or remove the starter and use Highlander as a plain Java library.");
        }
    }
}
