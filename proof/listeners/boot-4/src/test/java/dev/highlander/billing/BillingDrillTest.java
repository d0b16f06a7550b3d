package dev.highlander.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.drills.JavaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Judges a failover by the application's rows. {@code proof/drills/README.md} has the options. */
@Tag("drills")
@Execution(ExecutionMode.CONCURRENT)
class BillingDrillTest {
    /** With more at once, two cores starve the servers, and nodes lose their keys before the first fault. */
    private static final Semaphore SCENARIOS = new Semaphore(3);

    @ParameterizedTest
    @EnumSource
    void with_the_defaults_no_order_is_billed_twice_and_no_successor_is_blocked(Database database) throws Exception {
        drill(Contender.DEFAULTS, database, LockService.DATABASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"REDIS", "MONGODB", "KUBERNETES"})
    void with_the_locks_in_a_store_no_order_is_billed_twice_and_no_successor_is_blocked(LockService store)
            throws Exception {
        drill(Contender.DEFAULTS, Database.POSTGRES, store);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void without_the_fence_a_successor_is_blocked(Database database) throws Exception {
        drill(Contender.UNFENCED, database, LockService.DATABASE);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRES", "MARIADB"})
    void with_shedlock_both_happen(Database database) throws Exception {
        drill(Contender.SHEDLOCK, database, LockService.DATABASE);
    }

    /** Each drill has a JVM of its own, because it needs its own network. */
    private static void drill(Contender contender, Database database, LockService locks)
            throws IOException, InterruptedException {
        String name = (contender + "/" + (locks == LockService.DATABASE ? database : locks)).toLowerCase(Locale.ROOT);
        assumeTrue(name.matches(System.getProperty("drills.scenario", ".*")), "drills.scenario leaves it out");
        Path folder = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "drills")), "billing-" + name.replace('/', '-') + "-");
        List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        command.addAll(JavaCommand.of(
                System.getProperty("java.class.path"),
                BillingDrill.class,
                256,
                List.of(
                        contender.name(),
                        database.name(),
                        locks.name(),
                        folder.toString(),
                        System.getProperty("drills.lease", "6"),
                        System.getProperty("drills.faults", "0"))));
        SCENARIOS.acquire();
        try {
            run(command, folder);
        } finally {
            SCENARIOS.release();
        }
    }

    private static void run(List<String> command, Path folder) throws IOException, InterruptedException {
        Path log = folder.resolve("drill.out");
        Process drill = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            int status = drill.waitFor();
            System.out.print(Files.readString(log));
            assertThat(status).as("the status of the drill in " + folder).isZero();
        } finally {
            drill.destroyForcibly();
        }
    }
}
