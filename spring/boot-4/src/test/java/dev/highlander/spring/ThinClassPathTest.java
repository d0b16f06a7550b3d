package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.BeansException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** In JVMs of their own: what is absent is absent for all class loaders, and what is loaded is told by the JVM. */
@Tag("thorough")
class ThinClassPathTest {
    /** All that the starter can do without. */
    private static final Pattern OPTIONAL =
            Pattern.compile("highlander-(postgres|jdbc|cluster|micrometer|testkit)|postgresql|"
                    + "HikariCP|h2|jgroups|spring-(jdbc|tx|web|integration)|spring-boot-(restclient|http|jdbc|sql|actuator|health|micrometer|transaction|persistence)|"
                    + "micrometer-(core|jakarta)");

    @TempDir
    private Path directory;

    @Test
    void without_all_that_can_be_absent_it_runs_on_lock_files_and_refuses_other_locks_by_their_artifact()
            throws Exception {
        assertThat(output(
                        List.of("-cp", thin()),
                        "--highlander.locks=local",
                        "--highlander.postgres.url=postgres://localhost:1/none",
                        "--highlander.locks=cluster",
                        "--highlander.url=jdbc:h2:mem:thin",
                        "--highlander.enabled=false"))
                .containsSubsequence(
                        "the singleton runs",
                        "dev.highlander:highlander-postgres, which is missing",
                        "Add that dependency",
                        "highlander.locks=cluster can't be used",
                        "Add the dependency dev.highlander:highlander-cluster",
                        "highlander.url can't be used",
                        "Add the dependency dev.highlander:highlander-jdbc",
                        "nothing runs");
    }

    @Test
    void where_it_is_not_enabled_no_class_is_loaded_but_those_that_conditions_and_the_application_name()
            throws Exception {
        String output = output(
                List.of("-Xlog:class+load:stdout", "-cp", System.getProperty("java.class.path")),
                "--highlander.enabled=false");

        assertThat(output).contains("nothing runs");
        assertThat(Pattern.compile("(?m)\\] (dev\\.highlander\\.\\S+) source:")
                        .matcher(output)
                        .results()
                        .map(match -> match.group(1))
                        .filter(type -> !type.contains("Test") && !type.contains("$$Lambda")))
                .isSubsetOf(
                        "dev.highlander.micrometer.HighlanderMetrics",
                        "dev.highlander.SingletonListener", // which that one is
                        "dev.highlander.spring.internal.BootVersionCheck",
                        "dev.highlander.spring.internal.SetupException", // which that one throws
                        "dev.highlander.spring.HighlanderAutoConfiguration",
                        "dev.highlander.spring.ConditionalOnSwitch",
                        "dev.highlander.spring.OnSwitchCondition",
                        "dev.highlander.spring.internal.http.ConditionalOnAddress",
                        "dev.highlander.spring.internal.http.OnAddressCondition",
                        "dev.highlander.spring.LocksHealth",
                        "dev.highlander.spring.internal.http.SingletonRequestsInstaller",
                        "dev.highlander.spring.SwitchedOffAutoConfiguration",
                        "dev.highlander.spring.SwitchedOffAutoConfiguration$Off",
                        "dev.highlander.spring.SwitchedOffAutoConfiguration$Off$On",
                        "dev.highlander.Highlander", // this and the next three can be injected
                        "dev.highlander.spring.SingletonRequests",
                        "dev.highlander.spring.ReactiveSingletonRequests",
                        "dev.highlander.spring.LeaderRoles",
                        "dev.highlander.lock.Locks",
                        "dev.highlander.spring.HighlanderSchedulingAutoConfiguration",
                        "dev.highlander.spring.internal.scheduled.ScheduledProcessorInstaller",
                        "dev.highlander.spring.internal.messaging.Receivers", // keeps listeners off, with the next 14
                        "dev.highlander.spring.internal.messaging.receiver.Receiver",
                        "dev.highlander.spring.internal.messaging.listeners.ListenerContainer",
                        "dev.highlander.spring.internal.messaging.listeners.ListenerLibrary",
                        "dev.highlander.spring.internal.messaging.listeners.ListenerSwitch",
                        "dev.highlander.spring.internal.messaging.listeners.Listeners",
                        "dev.highlander.spring.internal.messaging.listeners.Listeners$Owner",
                        "dev.highlander.spring.internal.messaging.listeners.Listeners$Listener",
                        "dev.highlander.lock.Key",
                        "dev.highlander.spring.internal.messaging.listeners.GatedContainer",
                        "dev.highlander.spring.internal.messaging.listeners.JmsContainer",
                        "dev.highlander.spring.internal.messaging.listeners.RabbitContainer",
                        "dev.highlander.spring.internal.messaging.receiver.UnprotectedReason",
                        "dev.highlander.spring.internal.Beans",
                        "dev.highlander.supervisor.ManagedComponent",
                        "dev.highlander.spring.ClusterSingleton",
                        "dev.highlander.supervisor.Restart", // which that one has
                        "dev.highlander.supervisor.Exit",
                        "dev.highlander.spring.Ran");
    }

    private static String thin() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !OPTIONAL.matcher(artifact(Path.of(entry).toAbsolutePath()))
                        .lookingAt())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** The artifact of a jar, or of the classes of a module: {@code <module>/target/classes}. */
    private static String artifact(Path entry) {
        if (!entry.endsWith(Path.of("target", "classes"))) {
            return entry.getFileName().toString();
        }
        Path module = entry.getParent().getParent();
        return (module.getParent().endsWith("services") ? "highlander-" : "") + module.getFileName();
    }

    private String output(List<String> options, String... arguments) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory)); // for lock files that nobody else has
        words.addAll(options);
        words.add(Application.class.getName());
        words.addAll(List.of(arguments));
        Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        return output;
    }

    /** With one argument after the other: says whether its singleton runs, and ends. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(excludeName = {Fakes.MONGO_OF_BOOT_3, Fakes.MONGO_OF_BOOT_4})
    public static class Application {
        public static void main(String[] arguments) throws Exception {
            for (String argument : arguments) {
                SpringApplication application = new SpringApplication(Application.class);
                application.setWebApplicationType(WebApplicationType.NONE);
                try (var context = application.run(argument)) {
                    boolean enabled = context.getEnvironment().getProperty("highlander.enabled", Boolean.class, true);
                    System.out.println(enabled ? context.getBean(Ran.class).next() : "nothing runs");
                } catch (BeansException e) {
                    System.out.println("it does not start, as Boot has said why");
                }
            }
        }

        @Bean
        Ran ran() {
            return new Ran();
        }

        @Bean
        Relay relay(Ran ran) {
            return new Relay(ran);
        }
    }

    record Relay(Ran ran) {
        @ClusterSingleton("relay")
        void loop() {
            ran.tell("the singleton runs");
        }
    }
}
