package dev.highlander.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.lock.JobRecords;
import dev.highlander.lock.Key;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A role may switch {@code synchronous_commit} off. A crash of the server must still lose no runs and no notes. */
@Tag("slow")
final class DurabilityTest {
    private static final Key KEY = Key.of("report");
    private static final String ID = UUID.randomUUID().toString();

    @Test
    void each_write_waits_for_the_disk_whatever_the_role_says() throws Exception {
        try (OwnDatabase database = new OwnDatabase()) {
            database.openLedger();
            database.execute("alter role " + database.role + " set synchronous_commit = off");
            database.execute("create table commits (what text); grant insert on commits to public;"
                    + " create function seen() returns trigger language plpgsql as $$ begin insert into commits values"
                    + " (concat_ws(' ', tg_table_name, lower(tg_op), current_setting('synchronous_commit')));"
                    + " return null; end $$");
            for (String table : new String[] {"runs", "notes", "jobs"}) {
                database.execute("create constraint trigger at_commit after insert or update or delete on highlander_"
                        + table + " initially deferred for each row execute function seen()");
            }

            new PostgresRuns(database.url(), database.nodes.namespace)
                    .add(KEY, 1, "a", null, Duration.ZERO, OptionalInt.of(0), true);
            PostgresNotes notes = new PostgresNotes(database.url(), database.nodes.namespace);
            notes.keep(ID, "paused").toCompletableFuture().join();
            notes.replace(ID, "paused", "").toCompletableFuture().join();
            JobRecords records = database.nodes.open(database.builder("a")).jobRecords();
            records.replace(ID, "", "one");
            records.replace(ID, "one", "two");

            assertThat(database.ask("select what from commits"))
                    .containsExactly(
                            "highlander_runs insert on",
                            "highlander_notes insert on",
                            "highlander_notes delete on",
                            "highlander_jobs insert on",
                            "highlander_jobs update on");
        }
    }
}
