package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script at the root of a checkout, with stand-ins for Maven and Java. */
@NeedsUnix
@Tag("slow")
class LauncherTest {
    private static final String LAUNCHER = "highlander";
    private static final String CLI = "highlander-cli/target/highlander.jar";
    private static final String DEMO = "proof/demo/target/highlander-demo.jar";

    @TempDir
    private Path temp;

    /** Variables for the launcher. */
    private final Map<String, String> given = new HashMap<>();

    private Path checkout;
    private Path jdk;

    private record Ended(int status, String out, String err) {}

    @BeforeEach
    void makeCheckout() throws IOException {
        checkout = Files.createDirectory(temp.resolve("a checkout"));
        jdk = temp.resolve("a jdk");
        Files.copy(Path.of("..", LAUNCHER), checkout.resolve(LAUNCHER));
        Files.setPosixFilePermissions(checkout.resolve(LAUNCHER), PosixFilePermissions.fromString("rwxr-xr-x"));
        Path packaged = Path.of("dist/src/main/launcher", LAUNCHER);
        Files.createDirectories(checkout.resolve(packaged).getParent());
        Files.copy(Path.of("..").resolve(packaged), checkout.resolve(packaged));
        Files.writeString(checkout.resolve("pom.xml"), "");
        for (String module :
                List.of("highlander-core", "services/postgres", "highlander-cli", "proof/servers", "proof/demo")) {
            Files.createDirectories(checkout.resolve(module).resolve("src/main/java"));
            Files.writeString(checkout.resolve(module).resolve("pom.xml"), "");
        }
        age(checkout);
        script(checkout.resolve("mvnw"), """
                echo "$@" >>mvn.log
                echo noise
                for module; do case $module in
                proof/demo) mkdir -p proof/demo/target; : >proof/demo/target/highlander-demo.jar ;;
                highlander-cli) mkdir -p highlander-cli/target; : >highlander-cli/target/highlander.jar ;;
                esac; done
                cat
                """);
        script(jdk.resolve("bin/java"), "for word; do printf '<%s>' \"$word\"; done; echo; cat");
        script(jdk.resolve("bin/javac"), "");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.1\"\n");
    }

    private static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void age(Path tree) throws IOException {
        try (var files = Files.walk(tree)) {
            for (Path file : files.toList()) {
                Files.setLastModifiedTime(file, FileTime.from(Instant.parse("2020-01-01T00:00:00Z")));
            }
        }
    }

    private Ended launch(Path launcher, String... args) throws Exception {
        List<String> command = new ArrayList<>(List.of(launcher.toString()));
        command.addAll(List.of(args));
        File out = Files.createTempFile(temp, "out", "").toFile();
        File err = Files.createTempFile(temp, "err", "").toFile();
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(temp.toFile())
                .redirectOutput(out)
                .redirectError(err);
        builder.environment().put("JAVA_HOME", jdk.toString());
        builder.environment().put("HIGHLANDER_CACHE", "");
        builder.environment().putAll(given);
        Path in = Files.writeString(Files.createTempFile(temp, "in", ""), "typed");
        Process process = builder.redirectInput(in.toFile()).start();
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        return new Ended(process.exitValue(), Files.readString(out.toPath()), Files.readString(err.toPath()));
    }

    private Ended launch(String... args) throws Exception {
        return launch(checkout.resolve(LAUNCHER), args);
    }

    private List<String> builds() throws IOException {
        Path log = checkout.resolve("mvn.log");
        return Files.exists(log) ? Files.readAllLines(log) : List.of();
    }

    @Test
    void builds_what_is_missing_and_starts_it_with_the_arguments_and_the_input() throws Exception {
        Ended ended = launch("run", "--key", "a b", "--", "x", "");

        assertThat(ended.status).isZero();
        assertThat(ended.out)
                .endsWith("<-jar><" + checkout.toRealPath().resolve(CLI) + "><run><--key><a b><--><x><>\ntyped");
        assertThat(ended.out).doesNotContain("noise");
        assertThat(ended.err)
                .isEqualTo(
                        "highlander: building from sources; the first time this also downloads Maven and libraries and"
                                + " takes a few minutes\nnoise\n");
        assertThat(builds())
                .containsExactly("-q -Pfast,thorough -Dmaven.test.skip=true -pl highlander-cli -am package");
        assertThat(checkout.resolve("target")).isEmptyDirectory();
    }

    /** Git Bash has no symbolic links, so the launcher would wait for its lock for ever. */
    @Test
    void a_shell_on_windows_is_sent_to_wsl_before_any_build() throws Exception {
        given.put("OS", "Windows_NT");

        Ended ended = launch("demo");

        assertThat(ended.status).isEqualTo(69);
        assertThat(ended.err).contains("WSL");
        assertThat(builds()).isEmpty();
    }

    @Test
    void builds_once_and_then_only_when_a_source_is_newer() throws Exception {
        launch();
        Ended again = launch();
        assertThat(builds()).hasSize(1);
        assertThat(again.err).isEmpty();

        age(checkout.resolve("highlander-cli/target"));
        Files.writeString(checkout.resolve("highlander-core/src/main/java/New.java"), "");
        launch();
        assertThat(builds()).hasSize(2);

        age(checkout.resolve("highlander-cli/target"));
        Files.writeString(checkout.resolve("highlander-core/src/main/java/New.java"), "changed");
        launch(); // a build that finds nothing to do must not be repeated for ever
        launch();
        assertThat(builds()).hasSize(3);
    }

    @Test
    void builds_again_when_a_lock_service_has_changed() throws Exception {
        launch();
        age(checkout);

        Files.writeString(checkout.resolve("services/postgres/src/main/java/New.java"), "");
        launch();

        assertThat(builds()).hasSize(2);
    }

    @Test
    void a_module_without_sources_hides_no_change_from_the_demo() throws Exception {
        Files.createDirectory(checkout.resolve("highlander-bom"));
        launch("demo");
        age(checkout);

        Files.writeString(checkout.resolve("proof/demo/src/main/java/New.java"), "");
        launch("demo");

        assertThat(builds()).hasSize(2);
    }

    @Test
    void demo_is_its_own_program() throws Exception {
        Ended ended = launch("demo", "--fast");

        assertThat(ended.out).contains("<-jar><" + checkout.toRealPath().resolve(DEMO) + "><--fast>\n");
        assertThat(builds()).containsExactly("-q -Pfast,thorough -Dmaven.test.skip=true -pl proof/demo -am package");
    }

    @Test
    void works_through_a_symbolic_link() throws Exception {
        Path bin = Files.createDirectories(temp.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("absolute"), checkout.resolve(LAUNCHER));
        Files.createSymbolicLink(bin.resolve("relative"), Path.of("absolute"));

        assertThat(launch(bin.resolve("relative"), "status").status).isZero();

        assertThat(builds()).hasSize(1);
    }

    @Test
    void a_failed_build_is_said_and_nothing_is_started() throws Exception {
        script(checkout.resolve("mvnw"), "echo broken; exit 1");

        Ended ended = launch("status");

        assertThat(ended.status).isEqualTo(70);
        assertThat(ended.out).isEmpty();
        assertThat(ended.err).endsWith("broken\nhighlander: The build failed; its messages are above.\n");
        assertThat(checkout.resolve("target")).isEmptyDirectory();
    }

    @Test
    @Tag("thorough")
    void many_at_once_build_once_and_a_left_over_lock_is_taken_away() throws Exception {
        Files.createDirectory(checkout.resolve("target"));
        Files.createSymbolicLink(checkout.resolve("target/building"), Path.of("999999999"));
        List<Process> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            ProcessBuilder builder = new ProcessBuilder(
                            checkout.resolve(LAUNCHER).toString(), "status")
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .redirectInput(new File("/dev/null"));
            builder.environment().putAll(Map.of("JAVA_HOME", jdk.toString(), "HIGHLANDER_CACHE", ""));
            all.add(builder.start());
        }
        for (Process process : all) {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isZero();
        }

        assertThat(builds()).hasSize(1);
    }

    @Test
    void without_java_or_compiler_it_says_what_to_install() throws Exception {
        Files.delete(jdk.resolve("bin/javac"));
        Ended ended = launch("status");
        assertThat(ended.status).isEqualTo(69);
        assertThat(ended.err)
                .isEqualTo(
                        "highlander: This Java has no compiler, and there is something to build. Install a JDK, 25 or"
                                + " newer, and set HIGHLANDER_JAVA_HOME to it.\n");

        Files.delete(jdk.resolve("bin/java"));
        given.put("HIGHLANDER_JAVA_HOME", jdk.toString());
        ended = launch("status");
        assertThat(ended.status).isEqualTo(69);
        assertThat(ended.err)
                .isEqualTo("highlander: There is no Java in HIGHLANDER_JAVA_HOME, " + jdk
                        + ". Install a JDK, 25 or newer, and set HIGHLANDER_JAVA_HOME to it.\n");
    }

    @Test
    void options_of_java_are_for_the_command_and_not_for_highlander() throws Exception {
        script(jdk.resolve("bin/java"), "echo \"${JAVA_TOOL_OPTIONS-none}, $HIGHLANDER_GIVEN_JAVA_TOOL_OPTIONS\"");
        given.put("JAVA_TOOL_OPTIONS", "-Xms512m -Dname='a b'");

        assertThat(launch("status").out).isEqualTo("none, -Xms512m -Dname='a b'\n");
    }

    @Test
    void options_of_openj9_are_for_the_command_too() throws Exception {
        script(jdk.resolve("bin/java"), "echo \"${OPENJ9_JAVA_OPTIONS-none}, $HIGHLANDER_GIVEN_OPENJ9_JAVA_OPTIONS\"");
        given.put("OPENJ9_JAVA_OPTIONS", "-Xmx4g");

        assertThat(launch("status").out).isEqualTo("none, -Xmx4g\n");
    }

    /** Java puts directories of its own in front of the variable, and starts itself again. */
    @Test
    void the_command_gets_its_own_library_path() throws Exception {
        script(jdk.resolve("bin/java"), "echo \"<${HIGHLANDER_GIVEN_LD_LIBRARY_PATH-none}>\"");
        given.put("LD_LIBRARY_PATH", "/opt/jvm/lib/server");
        assertThat(launch("status").out).isEqualTo("</opt/jvm/lib/server>\n");

        given.put("LD_LIBRARY_PATH", "");
        assertThat(launch("status").out).isEqualTo("<>\n");
    }

    /** A locale that is not installed must not change the key. */
    @Test
    void java_reads_all_characters_also_where_the_locale_is_not_installed() throws Exception {
        script(jdk.resolve("bin/java"), "echo \"$(locale charmap), $HIGHLANDER_GIVEN_LC_ALL\"");
        given.put("LC_ALL", "xx_YY.UTF-8");

        assertThat(launch("status").out).isEqualTo("UTF-8, xx_YY.UTF-8\n");
    }

    /** macOS has such a java in /usr/bin. */
    @Test
    void the_build_gets_the_jdk_behind_a_java_that_only_leads_to_it() throws Exception {
        script(temp.resolve("usr/bin/java"), "echo '    java.home = " + jdk + "'; echo 'openjdk version \"25.0.1\"'");
        script(temp.resolve("usr/bin/javac"), "");
        script(checkout.resolve("mvnw"), "echo \"$JAVA_HOME\" >>mvn.log");
        given.put("JAVA_HOME", "");
        given.put("PATH", temp.resolve("usr/bin") + ":" + System.getenv("PATH"));

        launch("status");

        assertThat(builds()).containsExactly(jdk.toString());
    }

    @Test
    void an_old_java_of_the_command_is_passed_over() throws Exception {
        Path old = temp.resolve("old");
        script(old.resolve("bin/java"), "echo the old one");
        Files.writeString(old.resolve("release"), "JAVA_VERSION=\"11.0.2\"\n");
        given.put("JAVA_HOME", old.toString());
        given.put("PATH", jdk.resolve("bin") + ":" + System.getenv("PATH"));

        assertThat(launch("status").out).startsWith("<");

        given.put("HIGHLANDER_JAVA_HOME", old.toString());
        assertThat(launch("status").err)
                .isEqualTo("highlander: The Java at " + old.resolve("bin/java")
                        + " is version 11.0.2, and 25 or newer is needed. Install a JDK, 25 or newer, and set"
                        + " HIGHLANDER_JAVA_HOME to it.\n");
    }
}
