package dev.highlander.internal.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class EmptiedSchemasTest {
    private final EmptiedSchemas schemas = new EmptiedSchemas();

    @Test
    void an_application_without_tables_gets_ours_at_once() {
        assertThat(permitsAt(0)).isTrue();
        schemas.remember("app", Set.of("highlander_key", "HIGHLANDER_NODE"));
        assertThat(permitsAt(0)).isTrue();
    }

    @Test
    void a_further_table_does_not_wait_unless_one_has_vanished() {
        schemas.remember("app", Set.of("orders", "highlander_jobs"));
        assertThat(permitsAt(0, "orders", "highlander_jobs", "invoices")).isTrue();
    }

    @Test
    void each_reset_is_awaited_from_its_first_drop_until_its_migrations_have_come_to_rest() {
        for (int start = 0; start <= 1000; start += 1000) {
            assertThat(schemas.isOutdated()).isTrue();
            schemas.remember("app", Set.of("history", "orders", "highlander_jobs"));

            assertThat(permitsAt(start, "history", "orders")).isFalse();
            assertThat(permitsAt(start + 1)).isFalse();
            assertThat(permitsAt(start + 600)).isFalse();
            assertThat(permitsAt(start + 601, "history")).isFalse();
            assertThat(permitsAt(start + 605, "history", "orders")).isFalse();
            assertThat(permitsAt(start + 609, "history", "orders")).isFalse();
            assertThat(permitsAt(start + 610, "history", "orders")).isTrue();
        }
    }

    private boolean permitsAt(int second, String... tables) {
        return schemas.permits("app", Set.of(tables), TimeUnit.SECONDS.toNanos(second));
    }
}
