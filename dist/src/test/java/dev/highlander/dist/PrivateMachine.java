package dev.highlander.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.dist.Packaged.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A machine with the packaged command and its own {@code /etc}, processes and network. {@code private-machine.sh} describes it. */
final class PrivateMachine implements AutoCloseable {
    private static final String ENTER = "umask 022; mount -t proc proc \"$0/proc\" && exec chroot \"$0\" \"$@\"";

    private final Packaged packaged;
    private final Path root;
    private final List<Process> started = new ArrayList<>();

    private PrivateMachine(Packaged packaged) {
        this.packaged = packaged;
        this.root = packaged.directory().resolve("machine");
    }

    /** Skips the test unless this machine can build one, with these further programs. */
    static PrivateMachine with(String... programs) throws Exception {
        PrivateMachine machine = new PrivateMachine(Packaged.plain());
        try {
            machine.build(List.of(programs));
            return machine;
        } catch (Exception | AssertionError e) {
            machine.close();
            throw e;
        }
    }

    private void build(List<String> programs) throws Exception {
        assumeTrue(
                packaged.works(
                        "test -e /etc/debian_version && mknod null c 1 3 && : >null && unshare -pfmn chroot / true"),
                "This test needs root on Debian, with namespaces and devices.");
        assumeTrue(Files.exists(Path.of("/usr/share/i18n/locales/de_DE")), "There is no package locales.");
        assumeTrue(Files.exists(Path.of("/usr/share/zoneinfo/Asia/Kathmandu")), "There is no package tzdata.");
        for (String program : programs) {
            assumeTrue(packaged.works("command -v " + program), "There is no " + program + " on the PATH.");
        }
        Path script = Path.of(getClass().getResource("private-machine.sh").toURI());
        List<String> words = new ArrayList<>(List.of(
                "sh", script.toString(), root.toString(), packaged.home().toString(), System.getProperty("java.home")));
        words.addAll(programs);
        Ended built = packaged.run(words, "");
        assertThat(built.status()).as(built.err()).isZero();
    }

    /** The place of the machine's absolute {@code path}, as seen from outside. */
    Path file(String path) {
        return root.resolve(path.substring(1));
    }

    void write(String path, String mode, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file(path), text), PosixFilePermissions.fromString(mode));
    }

    /** Runs a script as root, without a locale. What it leaves behind is killed. */
    Ended run(String script) throws IOException, InterruptedException {
        return packaged.run(inside(script), "");
    }

    /** Like {@link #run}, but lets the script go on until {@link #close}. */
    void start(String script, String log) throws IOException {
        started.add(packaged.builder(inside(script))
                .redirectErrorStream(true)
                .redirectOutput(file(log).toFile())
                .start());
    }

    boolean hasEndedScript() {
        return !started.stream().allMatch(Process::isAlive);
    }

    /** The script goes through a file, because the locale of this test may change an argument. */
    private List<String> inside(String script) throws IOException {
        Path file = Files.writeString(Files.createTempFile(file("/root"), "script", ""), script);
        List<String> words =
                new ArrayList<>(List.of("unshare", "-pfmn", "--kill-child", "sh", "-c", ENTER, root.toString()));
        words.addAll(List.of("/usr/bin/env", "-i", "PATH=/usr/bin", "HOME=/root", "HIGHLANDER_CACHE="));
        words.addAll(List.of("sh", "/root/" + file.getFileName()));
        return words;
    }

    @Override
    public void close() {
        for (Process unshare : started) {
            // The end of a namespace's first process waits for all others, so nothing writes to the folder afterwards.
            unshare.children().forEach(ProcessHandle::destroyForcibly);
            unshare.onExit()
                    .completeOnTimeout(unshare, 1, TimeUnit.MINUTES)
                    .join()
                    .destroyForcibly();
        }
        packaged.close();
    }
}
