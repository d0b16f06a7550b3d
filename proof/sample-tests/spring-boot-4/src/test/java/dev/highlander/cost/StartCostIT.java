package dev.highlander.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.drills.judge.Figures;
import dev.highlander.embedded.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints the processor time that all threads of a new JVM use to start the {@link Shop}: without a lock, with ShedLock and with the
 * starter. The variants take turns. Each has only its own library on the class path, and runs the sample's schema on Postgres.
 *
 * <p>{@code -Dstarts=10} sets the number of rounds. {@code -Dstarters=a,b} adds folders that hold the jars of other versions.
 */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@Tag("drills")
class StartCostIT {
    private static final String STARTER =
            "highlander-(core|postgres|jdbc|micrometer|page|spring-boot(-[34])?)-\\d+\\..*jar";
    private static final String SHEDLOCK = "shedlock-.*jar";
    private static final String OF_TESTS =
            "(highlander(?!-sample)|junit|assertj|awaitility|hamcrest|byte-buddy|h2|spring(-boot)?-test)-.*jar";

    @Test
    void with_one_service(@TempDir Path classes) throws Exception {
        compare(1, classes);
    }

    @Test
    void with_300_services(@TempDir Path classes) throws Exception {
        compare(300, classes);
    }

    private static void compare(int services, Path classes) throws Exception {
        Services.compile(services, classes);
        Variant plain = new Variant("no lock", List.of());
        List<Variant> variants = new ArrayList<>(List.of(
                plain,
                new Variant("ShedLock", jars(SHEDLOCK), "--spring.main.sources=" + WithShedLock.class.getName()),
                new Variant("**Highlander**", jars(STARTER))));
        Stream.of(System.getProperty("starters", "").split(","))
                .filter(folder -> !folder.isEmpty())
                .forEach(folder -> variants.add(new Variant(folder, List.of(folder + File.separator + "*"))));

        try (PostgresServer server = PostgresServer.start(18)) {
            List<Variant> order = new ArrayList<>(variants);
            for (int round = 0; round < Integer.getInteger("starts", 10); round++) {
                for (Variant variant : order) {
                    variant.start(server.url(server.newDatabase()), classes);
                }
                Collections.rotate(order, 1);
            }
        }

        System.out.printf(
                "| %d services | until ready, median s | range | added | classes | %d s later | range | added | classes |%n",
                services, Shop.AFTERMATH.toSeconds());
        System.out.println("|---".repeat(9) + "|");
        for (Variant each : variants) {
            System.out.printf(
                    "| %s | %s | %s |%n", each.title, each.ready.cells(plain.ready), each.later.cells(plain.later));
        }
    }

    private static Stream<String> classPath() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator));
    }

    private static boolean isNamed(String entry, String pattern) {
        return new File(entry).getName().matches(pattern);
    }

    private static List<String> jars(String pattern) {
        List<String> jars = classPath().filter(each -> isNamed(each, pattern)).toList();
        assertThat(jars).as(pattern).isNotEmpty();
        return jars;
    }

    private static final class Variant {
        final String title;
        final Costs ready = new Costs();
        final Costs later = new Costs();
        private final List<String> jars;
        private final List<String> settings;

        Variant(String title, List<String> library, String... settings) {
            this.title = title;
            Stream<String> common = classPath().filter(each -> !isNamed(each, SHEDLOCK) && !isNamed(each, OF_TESTS));
            this.jars = Stream.concat(common, library.stream()).toList();
            this.settings = List.of(settings);
        }

        void start(String databaseUrl, Path services) throws IOException, InterruptedException {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-cp",
                    services + File.pathSeparator + String.join(File.pathSeparator, jars),
                    Shop.class.getName(),
                    "--spring.config.name=none", // ignores the settings of the sample
                    "--spring.sql.init.mode=always",
                    "--spring.sql.init.schema-locations=classpath:schema.sql",
                    "--server.port=0"));
            command.addAll(settings);
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().put("SPRING_DATASOURCE_URL", databaseUrl);
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            List<String> costs =
                    output.lines().filter(line -> line.startsWith(Shop.COST)).toList();
            ready.add(costs.get(0));
            later.add(costs.get(1));
        }
    }

    /** The costs of a variant's starts, each up to the same moment. */
    private static final class Costs {
        private final List<Long> nanos = new ArrayList<>();
        private final List<Long> classes = new ArrayList<>();

        void add(String line) {
            String[] words = line.split(" ", -1);
            nanos.add(Long.valueOf(words[1]));
            classes.add(Long.valueOf(words[2]));
        }

        String cells(Costs plain) {
            Figures time = Figures.of(nanos);
            return String.format(
                    Locale.ROOT,
                    "%.2f | %.2f–%.2f | %.1f %% | %d",
                    time.median() / 1e9,
                    time.min() / 1e9,
                    time.max() / 1e9,
                    100.0 * time.median() / Figures.of(plain.nanos).median() - 100,
                    Figures.of(classes).median());
        }
    }
}
