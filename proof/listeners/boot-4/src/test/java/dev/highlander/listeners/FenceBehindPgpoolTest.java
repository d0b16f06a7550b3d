package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.embedded.Pgpool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pgpool-II drops its primary if one of its sessions is ended by another route. */
@Tag("drills")
@EnabledIf(value = "dev.highlander.embedded.Pgpool#isInstalled", disabledReason = "There is no pgpool on the PATH.")
class FenceBehindPgpoolTest extends FenceFixture {
    @Test
    void a_session_is_ended_through_its_own_pgpool(@TempDir Path folder) throws Exception {
        String at = startPgpool(folder);
        old.begin(tied(at), BILL);

        successor().begin(tied(at), BILL).commit();

        assertThat(bills()).isOne();
        assertThat(ask(transaction(pool(at)), "select 1")).isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_successor_on_another_route_spares_it(boolean isDirect, @TempDir Path folder) throws Exception {
        Connection left = old.begin(tied(startPgpool(folder)), "select 1");
        String session = "session " + ask(left, "select pg_backend_pid()");

        successor().begin(tied(isDirect ? url : startPgpool(folder)), BILL).commit();

        assertThat(left.isValid(60)).isTrue();
        assertThat(linesWith(session, "Pgpool-II")).isOne();
    }

    private String startPgpool(Path folder) throws Exception {
        Pgpool pgpool = Pgpool.start(
                List.of(server), Files.createTempDirectory(folder, "pgpool"), Map.of("num_init_children", "6"));
        opened.push(pgpool);
        return url.replace(":" + server.port(), ":" + pgpool.port());
    }
}
