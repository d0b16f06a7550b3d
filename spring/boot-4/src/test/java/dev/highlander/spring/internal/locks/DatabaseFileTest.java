package dev.highlander.spring.internal.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.spring.Fakes;
import dev.highlander.spring.Log;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** Locks in a database file exclude nobody on another machine. Nothing said so, and each machine ran its own copy. */
class DatabaseFileTest {
    @Test
    void locks_in_a_file_are_told_in_the_log() throws Exception {
        for (String file : List.of("jdbc:h2:file:./books", "jdbc:h2:~/books")) {
            try (Log log = Log.of("dev.highlander.spring")) {
                start(file);
                assertThat(log.awaits("is a file of this machine")).contains("\"books\"");
            }
        }
    }

    @Test
    void locks_on_a_server_are_not() {
        try (Log log = Log.of("dev.highlander.spring")) {
            start("jdbc:h2:tcp://db.example/books");
            assertThat(log.all()).noneMatch(line -> line.contains("is a file of this machine"));
        }
    }

    private static void start(String url) {
        Fakes.plain()
                .withBean("books", DataSource.class, () -> new OtherDatabaseTest.Mock(url))
                .run(context -> assertThat(context).hasNotFailed());
    }
}
