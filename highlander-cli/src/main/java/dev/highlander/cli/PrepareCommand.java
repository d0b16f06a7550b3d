package dev.highlander.cli;

import dev.highlander.cli.input.ExitStatus;
import dev.highlander.postgres.PostgresLocks;
import dev.highlander.spi.Visitors;
import dev.highlander.time.Time;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.jar.JarFile;
import picocli.CommandLine.Command;

/**
 * {@code highlander prepare}. The launcher runs it in a JVM that writes an archive of its classes when it ends. This command
 * loads the classes of the other commands. It runs a command briefly where it can, and loads classes that need a server by
 * name.
 */
@Command(
        name = "prepare",
        header = "Creates the class archive, which speeds up the start of highlander.",
        description = "Use this command when you build an image or a package. Otherwise the first start creates the"
                + " archive in the background, if the cache directory is writable. That directory is"
                + " HIGHLANDER_CACHE, or else highlander in the user's cache. Only the launcher creates and"
                + " uses an archive.%n",
        exitCodeList = {
            "0:the archive is made",
            "69:there is no Java, or no directory that can be written",
            "70:the archive could not be made",
        },
        footer = "  HIGHLANDER_CACHE=/opt/highlander-cache highlander prepare")
final class PrepareCommand implements Callable<Integer> {
    private static final List<String> NEEDED = List.of(
            "dev/highlander/", "org/postgresql/core/", "org/postgresql/jdbc/", "org/postgresql/util/", "picocli/");

    private final Map<String, String> environment;

    PrepareCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        loadByName();
        runSampleCommands();
        connectToItself();
        return ExitStatus.OK;
    }

    private static void loadByName() throws IOException {
        File jar = new File(PrepareCommand.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath());
        if (!jar.isFile()) {
            return;
        }
        try (JarFile entries = new JarFile(jar)) {
            entries.stream()
                    .map(entry -> entry.getName())
                    .filter(name -> name.endsWith(".class") && NEEDED.stream().anyMatch(name::startsWith))
                    .forEach(name -> load(
                            name.substring(0, name.length() - ".class".length()).replace('/', '.')));
        }
    }

    private static void load(String name) {
        try {
            Class.forName(name, false, PrepareCommand.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError _) {
            // The class needs a library that is missing, so no command will load it either.
        }
    }

    private void runSampleCommands() throws IOException {
        Map<String, String> here = new HashMap<>(environment);
        here.keySet().retainAll(Set.of("PATH", "HOME")); // No variable may act as an option here.
        Path directory = Files.createTempDirectory("highlander-prepare");
        try (PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream())) {
            Cli cli = new Cli(here, nowhere, nowhere);
            cli.commands(); // The help needs all commands.
            String place = directory.toString();
            cli.run("run", "--key", "prepare", "--local", "--directory", place, "--", "true");
        } finally {
            File[] left = directory.toFile().listFiles();
            for (File file : left == null ? new File[0] : left) {
                Files.deleteIfExists(file.toPath());
            }
            Files.deleteIfExists(directory);
        }
    }

    /** Loads the classes of a Postgres session, up to its failed attempt to connect. Any other port could belong to another program. */
    private static void connectToItself() throws InterruptedException {
        try (ServerSocket own = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            var _ = Time.system().fork("highlander-prepare", () -> hangUp(own));
            try (PostgresLocks locks =
                    PostgresLocks.connect("postgres://nobody@127.0.0.1:" + own.getLocalPort() + "/none")) {
                Visitors.firstCondition(locks);
            }
        } catch (IOException _) {
            // The build of an image may have no network. The archive then only lacks a few classes.
        }
    }

    private static void hangUp(ServerSocket own) {
        try {
            while (true) {
                own.accept().close();
            }
        } catch (IOException _) {
            // The socket is closed.
        }
    }
}
