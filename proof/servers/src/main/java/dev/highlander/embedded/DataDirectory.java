package dev.highlander.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The files of one server: its data, its configuration, its log and the password of its superuser.
 *
 * <p>Our settings are in a file of their own, which {@code postgresql.conf} includes at its end; ALTER SYSTEM goes
 * before both.
 */
final class DataDirectory {
    private static final String CONFIGURATION = "highlander.conf";
    private static final String PASSWORD = "highlander.password";

    private final Path path;
    private final Installation postgres;
    private final Account account;

    DataDirectory(Path path, Installation postgres, Account account) {
        this.path = path;
        this.postgres = postgres;
        this.account = account;
    }

    Path path() {
        return path;
    }

    Path log() {
        return path.resolve("server.log");
    }

    /** Becomes a standby of that server, whatever was here before. */
    void copyOf(PostgresServer primary) throws IOException {
        Installation.remove(path);
        new BaseBackup(primary, path, account).take();
        String source = "host=127.0.0.1 port=" + primary.port() + " user=" + PostgresServer.USER + " password="
                + password() + " application_name=standby";
        // ALTER SYSTEM writes to the same file.
        Files.writeString(
                path.resolve("postgresql.auto.conf"), line("primary_conninfo", source), StandardOpenOption.APPEND);
    }

    /** Makes the data of a new server from a template, because a copy costs a tenth of {@code initdb}. */
    void init() throws IOException {
        Path template = Workspace.open().cached(postgres.home().getFileName() + "-template", folder -> {
            initdb();
            Workspace.copy(path, folder.resolve("data"), Account.ours());
            Installation.remove(path);
        });
        Workspace.copy(template.resolve("data"), path, account);
        SystemIdentifier.renew(path);
    }

    private void initdb() throws IOException {
        Files.createDirectories(path);
        account.own(path);
        byte[] random = new byte[12];
        new SecureRandom().nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        Path file = Files.createTempFile(path.getParent(), "", ".password");
        try {
            Files.writeString(file, password);
            account.own(file);
            List<String> command = new ArrayList<>(account.command(postgres.program("initdb"), "-D", path.toString()));
            command.addAll(List.of("-U", PostgresServer.USER, "--pwfile=" + file));
            command.addAll(List.of("-E", "UTF8", "--no-locale", "--no-sync"));
            // In clear on 127.0.0.1: SCRAM would cost each connection 10 ms, and a JVM's first 50 ms.
            command.addAll(List.of("--auth-local=trust", "--auth-host=password"));
            if (postgres.major() >= 14) { // 13 does not know it
                command.add("--no-instructions");
            }
            Programs.Result result = Programs.run(command);
            if (result.exit() != 0) {
                throw new PostgresServerException(Advice.message(
                        "initdb of Postgres " + postgres.major() + " failed in " + path + " with exit code "
                                + result.exit(),
                        result.output()));
            }
        } finally {
            Files.delete(file);
        }
        write(PASSWORD, password);
        Files.writeString(
                path.resolve("postgresql.conf"), "\ninclude '" + CONFIGURATION + "'\n", StandardOpenOption.APPEND);
    }

    String password() throws IOException {
        return Files.readString(path.resolve(PASSWORD));
    }

    void configure(Map<String, String> settings) throws IOException {
        StringBuilder text = new StringBuilder("# Written anew at each start.\n");
        settings.forEach((name, value) -> text.append(line(name, value)));
        write(CONFIGURATION, text.toString());
    }

    void access(List<String> lines) throws IOException {
        Path file = path.resolve("pg_hba.conf");
        Files.writeString(file, String.join("\n", lines) + "\n" + Files.readString(file));
    }

    void certificate(String certificate, String key) throws IOException {
        write("server.crt", certificate);
        write("server.key", key);
    }

    private static String line(String name, String value) {
        return name + " = '" + value.replace("\\", "\\\\").replace("'", "''") + "'\n";
    }

    private void write(String name, String text) throws IOException {
        Path file = path.resolve(name);
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            account.own(file);
        }
        Files.writeString(file, text);
    }

    /** Starts the server's program here, in a session of its own, writing to the log. */
    Process launch() throws IOException {
        List<String> command = account.command(postgres.program("postgres"), "-D", path.toString());
        return Programs.builder(Programs.ownSession(command))
                .redirectInput(Programs.NOTHING)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    /** The process id of the server that accepts connections here; none while it is starting. */
    OptionalLong ready() throws IOException {
        List<String> lines;
        try {
            lines = Files.readAllLines(path.resolve("postmaster.pid"));
        } catch (NoSuchFileException _) { // or no more: a server removes what a crashed one left, then writes its own
            return OptionalLong.empty();
        }
        return lines.size() >= 8 && lines.get(7).trim().equals("ready")
                ? OptionalLong.of(Long.parseLong(lines.get(0).trim()))
                : OptionalLong.empty();
    }

    /**
     * Kills backends that outlived their postmaster's SIGKILL, as a service manager would: until they end nothing can
     * start here, and one of Postgres 14 that waits for the dead statistics collector does not look up for a minute.
     * Found on Linux only, by program and working directory.
     */
    void killStrays() throws IOException {
        if (Files.isDirectory(path)) {
            Path program = postgres.program("postgres").toRealPath();
            Path here = path.toRealPath();
            ProcessHandle.allProcesses()
                    .filter(process -> here.equals(link(process, "cwd")) && program.equals(link(process, "exe")))
                    .forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** Deletes the lock files of a crashed server. They keep the next one from starting if another process has got the same id. */
    void unlock() throws IOException {
        killStrays();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "{postmaster.pid,.s.PGSQL.*.lock}")) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static @Nullable Path link(ProcessHandle process, String name) {
        try {
            return Files.readSymbolicLink(Path.of("/proc", Long.toString(process.pid()), name));
        } catch (IOException _) {
            return null;
        }
    }

    long logSize() throws IOException {
        return Files.exists(log()) ? Files.size(log()) : 0;
    }

    String logSince(long offset) throws IOException {
        if (!Files.exists(log())) {
            return "";
        }
        byte[] all = Files.readAllBytes(log());
        int from = (int) Math.min(offset, all.length);
        return new String(all, from, all.length - from, UTF_8);
    }
}
