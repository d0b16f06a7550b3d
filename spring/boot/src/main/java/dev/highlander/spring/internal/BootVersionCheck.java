package dev.highlander.spring.internal;

import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/** Refuses a Spring Boot before 3.4.4, which can't read classes of Java 25. It runs before Boot tries to read one. */
public final class BootVersionCheck implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
        String version = String.valueOf(SpringBootVersion.getVersion());
        if (version.matches("([12]|3\\.[0-3])\\..*|3\\.4\\.[0-3]")) {
            throw new SetupException(
                    "Highlander's starter works with Spring Boot 3.4.4 and newer, and this application has " + version
                            + ".",
                    "Upgrade Spring Boot, or remove the starter and use Highlander as a plain Java library.");
        }
    }
}
