package dev.highlander.postgres.internal.url;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.postgres.Nodes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server says only that a log-in failed. Why the password file did not help, the file tells. */
class PasswordFileTest {
    @TempDir
    private Path directory;

    private static void chmod(Path file, String mode) throws Exception {
        if (OS.WINDOWS.isCurrentOs()) {
            assumeTrue(mode.equals("rw-------"), "Windows has no Unix permissions.");
        } else {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        }
    }

    private String accountOf(String text, Charset charset, String mode) throws Exception {
        Path file = Files.writeString(directory.resolve("pgpass"), text, charset);
        chmod(file, mode);
        return new PasswordFile(file, List.of(List.of("db.example", "5432")))
                .account("app", "u")
                .replace(file.toString(), "FILE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            'db.example:5432:app:u:s3cret'  | UTF-8  | rw------- | The password is from FILE.
            'db.example:5432:app:u:s3cret ' | UTF-8  | rw------- | The password is from FILE, and ends with a blank.
            'db.example:5432:app:v:s3cret'  | UTF-8  | rw------- | The password file FILE has no line for db.example:5432:app:u.
            ''                              | UTF-8  | rw------- | The password file FILE has no line for db.example:5432:app:u.
            'db.example:5432:app:u:s3cret'  | UTF-16 | rw------- | The password file FILE is not UTF-8.
            'db.example:5432:app:u:s3cret'  | UTF-8  | rw-r----- | The password file FILE is ignored, since other users can read it: chmod 600 makes it private.
            """)
    void what_came_of_it_is_told_without_the_password(String text, Charset charset, String mode, String account)
            throws Exception {
        assertThat(accountOf(text, charset, mode)).isEqualTo(account);
    }

    @Test
    void a_huge_one_is_not_read() throws Exception {
        String text = "*:*:*:*:s3cret\n" + "#".repeat(PasswordFile.MAX_BYTES);

        assertThat(accountOf(text, StandardCharsets.UTF_8, "rw-------")).contains("FILE", "ignored", "1048576 bytes");
        assertThat(new PasswordFile(directory.resolve("pgpass"), List.of(List.of("h", "1"))).find("app", "u"))
                .isNull();
    }

    @Test
    void one_that_is_missing_is_named() {
        Path missing = directory.resolve("none");

        assertThat(new PasswordFile(missing, List.of(List.of("h", "1"))).account("app", "u"))
                .isEqualTo("The password file " + missing + " does not exist.");
    }

    @ParameterizedTest
    @CsvSource({"*:*:*:*:wrong, 'The password is from '", "other:*:*:*:x, 'The password file '"})
    void a_refused_log_in_tells_of_it(String line, String account) throws Exception {
        Path file = Files.writeString(directory.resolve("pgpass"), line + "\n", StandardCharsets.UTF_8);
        chmod(file, "rw-------");
        try (Nodes nodes = new Nodes()) {
            String url = "postgres://postgres@127.0.0.1:" + nodes.server.port() + "/postgres?passfile=" + file;

            assertThat(Nodes.awaitRefusal(nodes.open(nodes.builder("a").url(url)))
                            .what())
                    .contains(". " + account + file);
        }
    }
}
