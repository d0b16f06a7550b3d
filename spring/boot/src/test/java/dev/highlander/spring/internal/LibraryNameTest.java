package dev.highlander.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringBootVersion;

/** {@code LibraryNamesTest} in {@code proof/listeners} also tries other versions of Boot, and hides each name. */
class LibraryNameTest {
    @Test
    void each_name_exists_in_the_libraries_that_the_starter_is_built_with() {
        assertThat(LibraryName.values()).allMatch(LibraryName::exists);
    }

    @Test
    void the_list_does_not_grow() {
        assertThat(LibraryName.values())
                .as("Use a public hook, or add a warning, as docs/adr/0030-private-members-of-spring.md says")
                .hasSizeLessThanOrEqualTo(122);
    }

    @Test
    void those_libraries_count_as_tested() {
        assertThat(SpringBootVersion.getVersion()).startsWith(TestedVersions.LATEST_BOOT + ".");
        TestedVersions.LATEST.forEach((library, tested) -> assertThat(Stream.of(LibraryName.values())
                        .map(name -> name.type().orElseThrow())
                        .filter(type -> type.getName().startsWith(library))
                        .map(type -> type.getPackage().getImplementationVersion()))
                .isNotEmpty()
                .allMatch(version -> version.startsWith(tested + ".")));
    }

    @Test
    void a_newer_minor_version_gets_one_warning() {
        List<LogRecord> log = new ArrayList<>();
        Logger logger = Logger.getLogger("dev.highlander.spring");
        logger.setFilter(log::add);
        try {
            for (String version : new String[] {"3.9.0", "4.2.99", null, "4.10.0-M1", "5.0.0"}) {
                TestedVersions.warnIfNewer("org.springframework.kafka.listener.ContainerProperties", version);
            }
        } finally {
            logger.setFilter(null);
        }

        assertThat(log).map(LogRecord::getMessage).singleElement().asString().contains("4.10.0-M1");
    }
}
