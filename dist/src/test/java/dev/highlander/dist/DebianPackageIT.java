package dev.highlander.dist;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Debian package, unpacked and run from there. */
@Tag("thorough")
class DebianPackageIT {
    private static final Path PACKAGE = Path.of(System.getProperty("highlander.package"));
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Test
    void the_packaged_program_runs_and_all_is_where_debian_wants_it() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "There is no dpkg-deb here to unpack it with");
        try (Packaged packaged = Packaged.plain()) {
            Path root = unpack(packaged);
            String program = root.resolve("usr/bin/highlander").toString();
            Ended ended = packaged.run(List.of(program, "run", "--key", "k", "--local", "--", "echo", "up"), "");

            assertThat(ended.out()).as(ended.err()).isEqualTo("up\n");
            for (String file : List.of(
                    "usr/share/man/man1/highlander.1.gz",
                    "usr/share/bash-completion/completions/highlander",
                    "usr/share/zsh/vendor-completions/_highlander",
                    "usr/share/doc/highlander/copyright",
                    "usr/share/doc/highlander/THIRD-PARTY.txt",
                    "usr/share/doc/highlander/changelog.gz",
                    "usr/share/doc/highlander/CHANGELOG.md.gz",
                    "lib/systemd/system/highlander@.service",
                    "lib/systemd/system/highlander-agent.service",
                    "etc/highlander/config",
                    "etc/highlander/jobs.yaml",
                    "usr/share/doc/highlander/examples/highlander@.service")) {
                assertThat(root.resolve(file)).isNotEmptyFile();
            }
            assertThat(Files.getPosixFilePermissions(root.resolve("etc/highlander/cron.yaml")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(root.resolve("lib/systemd/system/highlander-cron.service"))
                    .content(UTF_8)
                    .contains(
                            " /etc/highlander/cron.yaml\n",
                            "LogsDirectory=highlander-cron\n",
                            "CacheDirectory=highlander-cron\n")
                    .doesNotContain("User=", "%L/highlander/", "%L/highlander ", "%C/highlander-agent");
        }
    }

    /** Runs the line of the unit, with all its paths inside the unpacked package. */
    @Test
    void the_packaged_agent_starts_reloads_and_stops_as_the_unit_asks() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg-deb")), "There is no dpkg-deb here to unpack it with");
        try (Packaged packaged = Packaged.plain()) {
            Path root = unpack(packaged);
            Path etc = root.resolve("etc/highlander");
            Path log = root.resolve("journal");
            Files.writeString(etc.resolve("config"), "local=true\ndirectory=" + root.resolve("locks") + "\n", APPEND);
            String job = "  %s: {shell: 'echo up; exec sleep 600', restart: always, user: "
                    + System.getProperty("user.name") + "}\n";
            Files.writeString(etc.resolve("jobs.yaml"), "jobs:\n" + job.formatted("first"), APPEND);
            String line = Files.readString(root.resolve("lib/systemd/system/highlander-agent.service"))
                    .replaceFirst("(?s).*\nExecStart=([^\n]*).*", "$1");
            // As under systemd, HUP is not ignored, even if the build runs under nohup.
            List<String> words = Stream.of(("env --default-signal=HUP " + line).split(" ", -1))
                    .map(word -> word.replace("${CREDENTIALS_DIRECTORY}", "/etc/highlander")
                            .replace("%L", "/var/log")
                            .replace("%H", "host"))
                    .map(word -> word.startsWith("/") ? root + word : word)
                    .toList();
            Process agent = packaged.builder(words)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            try {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(log).content(UTF_8).contains("first: up"));
                Files.writeString(etc.resolve("jobs.yaml"), job.formatted("second"), APPEND);
                String reload = "MAINPID=" + agent.pid() + " "
                        + Files.readString(root.resolve("lib/systemd/system/highlander-agent.service"))
                                .replaceFirst("(?s).*\nExecReload=([^\n]*).*", "$1")
                                .replace("$$", "$")
                                .replace("%L", "\"" + root + "\"/var/log");
                assertThat(packaged.works(reload)).isTrue();
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(log).content(UTF_8).contains("second: up"));
                Files.writeString(
                        etc.resolve("jobs.yaml"), "  unfit: {shell: x, restart: always, user: no-such-user}\n", APPEND);
                assertThat(packaged.works(reload)).isFalse();
                assertThat(packaged.works(reload))
                        .as("the job is no longer new")
                        .isTrue();
                Files.writeString(etc.resolve("jobs.yaml"), "  broken:\n", APPEND);
                assertThat(packaged.works(reload)).isFalse();
                agent.destroy();

                assertThat(agent.onExit().get(TIMEOUT.toSeconds(), SECONDS).exitValue())
                        .isZero();
                assertThat(log).content(UTF_8).containsOnlyOnce("first: up");
            } finally {
                agent.destroyForcibly();
            }
        }
    }

    private static Path unpack(Packaged packaged) throws Exception {
        Path root = packaged.directory().resolve("root");
        Ended unpacked = packaged.run(List.of("dpkg-deb", "-x", PACKAGE.toString(), root.toString()), "");
        assertThat(unpacked.status()).as(unpacked.err()).isZero();
        return root;
    }

    @Test
    void the_package_can_be_installed_and_removed() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/dpkg")), "There is no dpkg here to install it with");
        assumeTrue(System.getProperty("user.name").equals("root"), "only root can install");
        try (Packaged packaged = Packaged.plain()) {
            Path root = packaged.directory().resolve("root");
            for (String directory : List.of("var/lib/dpkg/info", "var/lib/dpkg/updates")) {
                Files.createDirectories(root.resolve(directory));
            }
            Files.createFile(root.resolve("var/lib/dpkg/status"));
            // That directory has no shell, so the scripts of the package run outside of it. The PATH may lack /sbin.
            List<String> dpkg =
                    List.of("dpkg", "--root=" + root, "--force-script-chrootless,bad-path", "--log=/dev/null");

            Ended installed = packaged.run(with(dpkg, "--install", PACKAGE.toString()), "");

            assertThat(installed.status()).as(installed.err()).isZero();
            assertThat(root.resolve("usr/bin/highlander")).isExecutable();
            Ended removed = packaged.run(with(dpkg, "--purge", "highlander"), "");
            assertThat(removed.status()).as(removed.err()).isZero();
            assertThat(root.resolve("usr/share/highlander")).doesNotExist();
        }
    }

    /** Debian 12 has Java 17, and no package of Java 25. The steps share one machine, because it takes seconds to build. */
    @Test
    void beside_an_old_java_it_installs_with_a_warning_and_upgrades_only_once_it_finds_java_25() throws Exception {
        try (PrivateMachine machine = PrivateMachine.with("dpkg", "dpkg-deb", "dpkg-split", "diff", "tar", "ln")) {
            Files.copy(PACKAGE, machine.file("/root/highlander.deb"));
            String install = "dpkg --force-bad-path --log=/dev/null --install /root/highlander.deb";
            Ended first = machine.run("""
                    set -e
                    rm /usr/bin/highlander /usr/bin/java
                    mkdir -p /var/lib/dpkg/info /var/lib/dpkg/updates /usr/lib/jvm/java-17/bin
                    touch /var/lib/dpkg/status
                    """ + install);
            assertThat(first.status()).as(first.err()).isZero();
            assertThat(first.err()).contains("There is no Java in the PATH", "25");

            machine.write(
                    "/usr/lib/jvm/java-17/bin/java",
                    "rwxr-xr-x",
                    "#!/bin/sh\necho 'openjdk version \"17.0.15\"' >&2\n");
            Path installed =
                    Files.writeString(machine.file("/usr/share/doc/highlander/copyright"), "of the earlier version");
            Ended refused = machine.run("ln -s /usr/lib/jvm/java-17/bin/java /usr/bin; JAVA_HOME=/opt/java " + install);
            assertThat(refused.status()).isNotZero();
            assertThat(refused.err()).contains("Java 25", "HIGHLANDER_JAVA_HOME");
            assertThat(installed).hasContent("of the earlier version");
            assertThat(machine.file("/var/lib/dpkg/status")).content(UTF_8).contains("Status: install ok installed");

            for (String remedy :
                    List.of("export HIGHLANDER_JAVA_HOME=/opt/java", "mv /opt/java /usr/lib/jvm/temurin-25")) {
                Ended upgraded = machine.run(remedy + " && " + install + " && highlander --version");
                assertThat(upgraded.status()).as(upgraded.err()).isZero();
                assertThat(upgraded.err()).doesNotContain("highlander: ");
            }
            assertThat(installed).content(UTF_8).doesNotContain("of the earlier version");
            assertThat(Files.readSymbolicLink(machine.file("/usr/bin/java")))
                    .hasToString("/usr/lib/jvm/java-17/bin/java");
        }
    }

    /** The machine has a network of its own, in which nothing listens. So a connection to any other socket counts as a failed attempt. */
    @Test
    void prepare_connects_only_to_a_socket_of_its_own() throws Exception {
        try (PrivateMachine machine = PrivateMachine.with("ip")) {
            Ended ended = machine.run(
                    "ip link set lo up && java -jar /opt/highlander/lib/highlander.jar prepare && grep ^Tcp: /proc/net/snmp");

            assertThat(ended.status()).as(ended.err()).isZero();
            List<List<String>> rows = ended.out()
                    .lines()
                    .map(line -> List.of(line.split(" ", -1)))
                    .toList();
            assertThat(rows.getLast().get(rows.getFirst().indexOf("AttemptFails")))
                    .isEqualTo("0");
            assertThat(rows.getLast().get(rows.getFirst().indexOf("PassiveOpens")))
                    .isNotEqualTo("0");
        }
    }

    private static List<String> with(List<String> words, String... more) {
        return Stream.concat(words.stream(), Arrays.stream(more)).toList();
    }
}
