package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What is in the archive, and how its launcher finds Java and makes its class archive. */
@Tag("thorough")
class ArchiveIT {
    private Packaged packaged;

    @BeforeEach
    void unpack() throws Exception {
        packaged = Packaged.warm();
    }

    @AfterEach
    void remove() throws Exception {
        packaged.close();
    }

    private void forget() throws Exception {
        packaged.close();
        packaged = Packaged.cold();
    }

    private static void script(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** The first start makes the archive in the background. */
    private Path awaitClassArchive() throws Exception {
        return await("the class archive")
                .atMost(Duration.ofMinutes(5))
                .until(packaged::classArchives, archives -> !archives.isEmpty())
                .get(0);
    }

    /** What the JVM says of the class archives that it has mapped. */
    private boolean mapsArchive(Path archive) throws Exception {
        Ended ended = packaged.run("run", "--key", "k", "--local", "--", "sh", "-c", "cat /proc/$PPID/maps");
        assertThat(ended.status()).as(ended.err()).isZero();
        return ended.out().contains(archive.getFileName().toString());
    }

    @Test
    void has_all_that_belongs_to_it() {
        for (String file : List.of(
                "bin/highlander",
                "lib/highlander.jar",
                "share/man/man1/highlander.1",
                "share/bash-completion/completions/highlander",
                "share/zsh/site-functions/_highlander",
                "examples/Containerfile",
                "examples/crontab",
                "examples/highlander@.service",
                "examples/kubernetes.yaml",
                "examples/kubernetes-leases.yaml",
                "LICENSE")) {
            assertThat(packaged.home().resolve(file)).isNotEmptyFile();
        }
        assertThat(packaged.launcher()).isExecutable();
    }

    @Test
    void lists_the_licence_of_each_library_in_its_jar_and_of_no_other() throws IOException {
        List<String[]> rows = Files.readAllLines(packaged.home().resolve("THIRD-PARTY.txt")).stream()
                .map(line -> line.split(" {2,}", -1))
                .filter(cells -> cells.length == 4)
                .toList();
        List<String> listed =
                rows.stream().map(row -> row[1].replace('.', '/') + "/").toList();
        List<String> files;
        try (ZipFile jar =
                new ZipFile(packaged.home().resolve("lib/highlander.jar").toFile())) {
            files = jar.stream()
                    .map(entry -> entry.getName().replaceFirst("^META-INF/versions/\\d+/", ""))
                    .toList();
        }

        assertThat(files.stream()
                        .filter(file -> file.endsWith(".class") && !file.startsWith("dev/highlander/"))
                        .map(file -> listed.stream()
                                .filter(file::startsWith)
                                .findFirst()
                                .orElse(file))
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(listed);
        assertThat(rows)
                .map(row -> row[3])
                .filteredOn(text -> !files.contains(text))
                .containsOnly("below", "none");
    }

    @Test
    void first_starts_at_once_make_one_class_archive_and_the_next_start_uses_it() throws Exception {
        forget();
        List<Process> all = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            all.add(packaged.builder(List.of(packaged.launcher().toString(), "--version"))
                    .redirectOutput(Redirect.DISCARD)
                    .start());
        }
        for (Process process : all) {
            assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
            assertThat(process.getErrorStream()).isEmpty();
            assertThat(process.exitValue()).isZero();
        }
        Path archive = awaitClassArchive();

        assertThat(packaged.classArchives()).hasSize(1);
        assertThat(mapsArchive(archive)).isTrue();
        assertThat(packaged.cache())
                .isDirectoryNotContaining(file -> file.toString().endsWith(".failed"));
    }

    @Test
    void an_archive_that_another_is_making_is_not_waited_for_and_one_that_failed_is_not_tried_again() throws Exception {
        Path name = packaged.classArchives().get(0).getFileName();
        forget();
        Path archive = Files.createDirectories(packaged.cache()).resolve(name);
        Path making = Files.createDirectory(Path.of(archive + ".making"));

        assertThat(packaged.run("--version").status()).isZero();
        assertThat(packaged.classArchives()).isEmpty();
        Ended prepare = packaged.run("prepare");
        assertThat(prepare.status()).as(prepare.err()).isZero();
        assertThat(packaged.classArchives()).containsExactly(archive);
        assertThat(mapsArchive(archive)).isTrue();

        Files.delete(archive);
        Files.delete(making);
        Files.createFile(Path.of(archive + ".failed"));
        assertThat(packaged.run("--version").status()).isZero();
        assertThat(packaged.classArchives()).isEmpty();
        assertThat(making).doesNotExist();
    }

    @Test
    void where_the_cache_cant_be_written_or_is_off_it_starts_without() throws Exception {
        for (String cache : List.of("", "/dev/null/x")) {
            Ended ended = packaged.with("HIGHLANDER_CACHE", cache).run("--version");
            assertThat(ended.err()).isEmpty();
            assertThat(ended.status()).isZero();
        }
        packaged.with("HIGHLANDER_CACHE", null).with("XDG_CACHE_HOME", null).with("HOME", null);
        assertThat(packaged.run("--version").err()).isEmpty();
        Ended prepare = packaged.run("prepare");
        assertThat(prepare.status()).isEqualTo(69);
        assertThat(prepare.err()).contains("HIGHLANDER_CACHE");
    }

    @Test
    void one_class_archive_serves_all_time_zones() throws Exception {
        Path archive = packaged.classArchives().get(0);
        packaged.with("TZ", "Pacific/Chatham");

        assertThat(mapsArchive(archive)).isTrue();
    }

    /** A class archive is mapped into the process, so another user's is as bad as another user's program. */
    @Test
    void another_users_archive_is_not_used_unless_told_so() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can give files away");
        Path archive = packaged.classArchives().get(0);
        packaged.with("HIGHLANDER_CACHE", null)
                .with("XDG_CACHE_HOME", packaged.directory().toString());
        Path own = Files.createDirectory(packaged.directory().resolve("highlander"));
        Files.copy(archive, own.resolve(archive.getFileName()));
        assertThat(mapsArchive(archive)).isTrue();

        Ended given = packaged.run(
                List.of("chown", "65534", own.resolve(archive.getFileName()).toString()), "");
        assertThat(given.status()).isZero();

        assertThat(mapsArchive(archive)).isFalse();
    }

    @Test
    void arguments_arrive_byte_for_byte_in_the_c_locale_too() throws Exception {
        for (String locale : new String[] {null, "C", "xx_YY.UTF-8"}) { // the last is not installed
            Ended ended = packaged.with("LC_ALL", locale)
                    .with("LANG", null)
                    .run(
                            "run",
                            "--key",
                            "grün",
                            "--local",
                            "--",
                            "sh",
                            "-c",
                            "printf '<%s>' \"$@\" \"$HIGHLANDER_KEY\" \"${LC_ALL-none}\"; env | grep HIGHLANDER_LC",
                            "sh",
                            "a b",
                            "",
                            "*",
                            "grün",
                            "\n",
                            "-x",
                            "€\\");

            assertThat(ended.out())
                    .as(ended.err())
                    .isEqualTo("<a b><><*><grün><\n><-x><€\\><grün><" + (locale == null ? "none" : locale) + ">");
        }
    }

    @Test
    void a_signal_reaches_it() throws Exception {
        Process process = packaged.builder(List.of(
                        packaged.launcher().toString(),
                        "run",
                        "--key",
                        "k",
                        "--local",
                        "--",
                        "sh",
                        "-c",
                        "trap 'echo stopped; exit 7' TERM; echo up; while :; do sleep 0.1; done"))
                .start();
        var out = process.inputReader();
        assertThat(out.readLine()).isEqualTo("up");

        process.toHandle().destroy(); // unlike the process itself, it leaves the streams open

        assertThat(out.readLine()).isEqualTo("stopped");
        assertThat(process.waitFor(120, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isEqualTo(7);
    }

    @Test
    void without_java_it_says_what_to_install() throws Exception {
        Path nowhere = Files.createDirectory(packaged.directory().resolve("no jdk"));
        Ended ended = packaged.with("HIGHLANDER_JAVA_HOME", nowhere.toString()).run("--version");
        assertThat(ended.status()).isEqualTo(69);
        assertThat(ended.err()).contains("HIGHLANDER_JAVA_HOME, " + nowhere, "25");
    }

    @Test
    void an_old_java_is_refused_by_name() throws Exception {
        Path jdk = packaged.directory().resolve("old jdk");
        script(jdk.resolve("bin/java"), "echo 'openjdk version \"11.0.2\" 2019-01-15' >&2");
        packaged.with("HIGHLANDER_JAVA_HOME", jdk.toString());
        for (String told : List.of("", "JAVA_VERSION=\"1.8.0_292\"\n", "JAVA_VERSION=\"17.0.2\"\n")) {
            if (!told.isEmpty()) {
                Files.writeString(jdk.resolve("release"), "IMPLEMENTOR=\"x\"\n" + told);
            }
            Ended ended = packaged.run("--version");
            assertThat(ended.status()).isEqualTo(69);
            assertThat(ended.err()).contains(jdk + "/bin/java is version 1", "25");
        }
        script(jdk.resolve("bin/java"), "exit 1");
        Files.delete(jdk.resolve("release"));
        assertThat(packaged.run("--version").err())
                .startsWith("highlander: The Java at " + jdk + "/bin/java does not say its version");
    }

    @Test
    void a_pipe_does_not_wait_for_the_class_archive() throws Exception {
        forget();
        Path jdk = packaged.directory().resolve("jdk");
        Path making = packaged.directory().resolve("making");
        String untilRemoved = ": >'%s'; while [ -e '%s' ]; do sleep 1; done".formatted(making, making);
        script(jdk.resolve("bin/java"), "case $* in *prepare) " + untilRemoved + ";; *) echo answer;; esac");
        Files.writeString(jdk.resolve("release"), "JAVA_VERSION=\"25.0.2\"\n");

        Ended ended = packaged.with("HIGHLANDER_JAVA_HOME", jdk.toString())
                .run(
                        List.of(
                                "sh",
                                "-c",
                                "\"$0\" --version | cat",
                                packaged.launcher().toString()),
                        "");

        assertThat(ended.out()).isEqualTo("answer\n");
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(making));
    }

    @Test
    void works_through_symbolic_links() throws Exception {
        Path bin = Files.createDirectory(packaged.directory().resolve("bin"));
        Files.createSymbolicLink(bin.resolve("absolute"), packaged.launcher());
        Files.createSymbolicLink(bin.resolve("relative"), Path.of("absolute"));

        assertThat(packaged.run(List.of(bin.resolve("relative").toString(), "--version"), "")
                        .out())
                .startsWith("highlander ")
                .contains(", Java ")
                .hasLineCount(1);
    }

    @Test
    void more_options_for_java_are_passed_on() throws Exception {
        Ended ended = packaged.with("HIGHLANDER_JAVA_OPTIONS", "-Xmx96m -showversion")
                .run("run", "--key", "k", "--local", "--", "sh", "-c", "tr '\\0' '\\n' </proc/$PPID/cmdline");

        assertThat(ended.out()).contains("\n-Xmx64m\n").contains("\n-Xmx96m\n-showversion\n-jar\n");
    }
}
