package dev.highlander.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.lock.LocalLocks;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** If a lock file had the umask of its creator, the second user of a directory would wait for ever for a free key. */
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class DirectoryOfTwoUsersTest {
    private static final int GROUP = 65530;

    @TempDir
    static Path parent;

    private static OtherUser anna;
    private static OtherUser ben;

    @BeforeAll
    static void logIn() throws Exception {
        assumeTrue(
                Files.getAttribute(parent, "unix:uid").equals(0) && Files.exists(Path.of("/usr/bin/setpriv")),
                "needs root and setpriv, to start processes of other users");
        chmod(parent, "755");
        Path classes = parent.resolve("classes");
        for (Class<?> each : List.of(LocalLocks.class, OtherUser.class)) {
            copy(
                    Path.of(each.getProtectionDomain()
                            .getCodeSource()
                            .getLocation()
                            .toURI()),
                    classes);
        }
        anna = new OtherUser(65531, 65531, GROUP, classes);
        ben = new OtherUser(65532, 65532, GROUP, classes);
        assumeTrue(anna.does("list", directory("777")).equals("[]"), "other users may not start this JDK");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> paths = Files.walk(from)) {
            for (Path path : paths.toList()) {
                Path copy = to.resolve(from.relativize(path).toString());
                chmod(Files.exists(copy) ? copy : Files.copy(path, copy), "755");
            }
        }
    }

    @AfterAll
    static void logOut() {
        if (ben != null) {
            anna.close();
            ben.close();
        }
    }

    private static Path chmod(Path path, String mode) throws IOException {
        return Files.setAttribute(path, "unix:mode", Integer.parseInt(mode, 8));
    }

    private static Path directory(String mode) throws IOException {
        return chmod(Files.setAttribute(Files.createTempDirectory(parent, "locks"), "unix:gid", GROUP), mode);
    }

    private static Path only(Path directory, String glob) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
            return found.iterator().next();
        }
    }

    @Test
    void in_a_directory_that_passes_on_its_group() throws IOException {
        bothTakeKeysAndSendRequests(directory("2775"));
    }

    @Test
    void in_a_directory_that_does_not_pass_on_its_group() throws IOException {
        bothTakeKeysAndSendRequests(directory("770"));
    }

    @Test
    void in_a_sticky_directory_of_all_users() throws IOException {
        bothTakeKeysAndSendRequests(directory("1777"));
    }

    private static void bothTakeKeysAndSendRequests(Path directory) throws IOException {
        for (OtherUser user : List.of(anna, ben)) {
            assertThat(user.does("take", directory)).isEqualTo("granted");
            assertThat(user.does("write", directory)).isEqualTo("true");
            assertThat(user.does("say", directory)).isEqualTo("heard");
        }
        assertThat(anna.does("load", directory)).isEqualTo("xx");
    }

    @Test
    void users_who_may_only_read_the_directory_get_no_access_to_a_lock_file() throws IOException {
        Path directory = directory("775");
        anna.does("take", directory);

        assertThat((int) Files.getAttribute(only(directory, "*.lock"), "unix:mode") & 0777)
                .isEqualTo(0660);
    }

    @Test
    void no_write_of_two_racing_processes_is_lost() throws IOException {
        Path directory = directory("770");
        anna.does("write", directory);

        anna.begin("count", directory);
        ben.begin("count", directory);

        assertThat(List.of(anna.result(), ben.result())).containsOnly("counted");
        assertThat(anna.does("load", directory)).hasSize(101);
    }

    @Test
    void no_record_of_a_job_is_lost_between_two_racing_users() throws IOException {
        Path directory = directory("770");
        assertThat(ben.does("history", directory)).isEqualTo("JOBS_NOT_STORED");
        anna.does("record", directory);

        anna.begin("record", directory);
        ben.begin("record", directory);

        assertThat(List.of(anna.result(), ben.result())).containsOnly("recorded");
        assertThat(ben.does("history", directory)).hasSize(150);
    }

    @Test
    void a_user_who_may_only_read_the_records_of_jobs_sees_them_and_stores_none() throws IOException {
        Path directory = directory("770");
        anna.does("record", directory);
        Path jobs = chmod(only(directory, "jobs-*"), "750");

        assertThat(ben.does("record", directory)).contains(jobs.toString(), "chmod -R g+rwX", "JOBS_DENIED");
        assertThat(ben.does("history", directory)).hasSize(50);

        chmod(only(jobs, "*.txt"), "600");
        assertThat(ben.does("history", directory)).contains("LocksUnavailableException", "JOBS_DENIED");
    }

    @Test
    void a_lock_file_that_the_group_may_not_write_is_a_problem_with_a_remedy() throws IOException {
        Path directory = directory("770");
        anna.does("take", directory);
        Path file = chmod(only(directory, "*.lock"), "600");
        assertThat(ben.does("list", directory)).contains(file.toString(), "LOCK_FILE_DENIED");

        chmod(file, "644");
        assertThat(ben.does("list", directory)).isEqualTo("[]");
        assertThat(ben.does("take", directory)).contains(file.toString(), "chmod g+rw", "LOCK_FILE_DENIED");

        chmod(file, "664");
        assertThat(ben.does("take", directory)).isEqualTo("granted");
    }

    @Test
    void a_user_who_may_only_read_the_notes_obeys_them_and_cannot_change_them() throws IOException {
        Path directory = directory("770");
        anna.does("write", directory);
        Path notes = chmod(only(directory, "notes-*"), "750");
        assertThat(anna.does("write", directory)).isEqualTo("true");

        assertThat(ben.does("write", directory)).contains("can't write the drains and pauses in " + notes);
        assertThat(ben.does("load", directory)).isEqualTo("xx");
        assertThat(ben.does("take", directory)).isEqualTo("granted");
    }

    @Test
    void a_sticky_folder_of_notes_refuses_the_second_writer_with_a_remedy() throws IOException {
        Path directory = directory("770");
        anna.does("write", directory);
        chmod(only(directory, "notes-*"), "1770");

        assertThat(ben.does("write", directory)).contains("can't write the drains and pauses", "o-t");
    }

    @Test
    void a_user_who_cannot_read_the_notes_takes_no_key() throws IOException {
        Path directory = directory("770");
        anna.does("write", directory);
        Path notes = chmod(only(directory, "notes-*"), "700");

        assertThat(ben.does("take", directory)).contains(notes.toString(), "NOTES_DENIED");
        assertThat(ben.does("load", directory)).contains("LocksUnavailableException", "NOTES_DENIED");
    }

    @Test
    void a_user_who_cannot_send_is_told_why() throws IOException {
        Path directory = directory("770");
        anna.does("say", directory);
        Path messages = chmod(only(directory, "messages-*"), "750");

        assertThat(ben.does("say", directory)).contains(messages.toString(), "MESSAGES_DENIED");
    }
}
