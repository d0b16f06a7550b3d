package dev.highlander.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;

/** Gives the {@link Shop} further services. Each has a class of its own, a transactional method, and another service as its dependency. */
final class Services {
    static final String PACKAGE = "dev.highlander.cost.services";

    private static final String SOURCE = """
            package %s;

            @org.springframework.stereotype.Service
            public class Service%d {
                @org.springframework.beans.factory.annotation.Autowired
                org.springframework.jdbc.core.JdbcTemplate database;

                @org.springframework.beans.factory.annotation.Autowired
                %s other;

                @org.springframework.transaction.annotation.Transactional
                public int delete() {
                    return database.update("delete from sent");
                }
            }
            """;

    private Services() {}

    /** Compiles {@code count} services into {@code folder}, which then belongs on the class path. */
    static void compile(int count, Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-d", folder.toString()));
        for (int number = 1; number <= count; number++) {
            String other = number == 1 ? "javax.sql.DataSource" : "Service" + number / 2;
            Path file = folder.resolve("Service" + number + ".java");
            arguments.add(Files.writeString(file, SOURCE.formatted(PACKAGE, number, other))
                    .toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
                .isZero();
    }
}
