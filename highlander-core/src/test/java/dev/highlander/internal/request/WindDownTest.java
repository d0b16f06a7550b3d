package dev.highlander.internal.request;

import static dev.highlander.internal.request.WindDown.Request.LEAVE;
import static dev.highlander.internal.request.WindDown.Request.NONE;
import static dev.highlander.internal.request.WindDown.Request.PAUSE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.request.WindDown.Plan;
import dev.highlander.internal.request.WindDown.Request;
import dev.highlander.internal.request.WindDown.Run;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WindDownTest {
    private final WindDown windDown = new WindDown();
    private final Map<String, Run> open = new HashMap<>();
    private long second;

    private void begin(String job) {
        open.put(job, new Run(Instant.ofEpochSecond(++second), false));
    }

    private Plan step(Request request) {
        return windDown.step(request, true, open, false);
    }

    private List<String> admitted(Request request) {
        return Stream.of("backup", "orders").filter(step(request)::admits).toList();
    }

    @Test
    void a_wind_down_waits_for_the_runs_of_the_request_then_for_later_ones_and_then_for_the_keys() {
        begin("backup");
        begin("orders");
        assertThat(step(LEAVE).awaited()).containsExactly("backup", "orders");

        begin("orders");
        assertThat(step(LEAVE).awaited()).containsExactly("backup");
        assertThat(admitted(LEAVE)).containsExactly("backup", "orders");

        open.remove("backup");
        assertThat(step(LEAVE).awaited()).containsExactly("orders");
        assertThat(admitted(LEAVE)).isEmpty();

        open.clear();
        assertThat(step(LEAVE).waits()).isTrue();
        assertThat(windDown.step(LEAVE, true, open, true)).isEqualTo(Plan.LEAVE);
    }

    @Test
    void the_last_awaited_run_is_not_followed_by_a_tick_that_has_waited() {
        open.put("backup", new Run(Instant.EPOCH, true));
        open.put("orders", new Run(Instant.EPOCH, true));
        assertThat(admitted(LEAVE)).containsExactly("backup", "orders");

        begin("orders");
        assertThat(admitted(LEAVE)).containsExactly("orders");
    }

    @Test
    void a_pause_admits_no_job_and_keeps_the_key_for_the_open_run() {
        begin("backup");

        assertThat(admitted(PAUSE)).isEmpty();
        assertThat(step(PAUSE).waits()).isTrue();
        assertThat(step(NONE)).isEqualTo(Plan.STAY);
    }

    @Test
    void a_request_after_a_cancelled_one_waits_for_the_runs_of_its_own_time() {
        assertThat(admitted(LEAVE)).isEmpty();
        assertThat(step(NONE)).isEqualTo(Plan.STAY);

        begin("backup");
        assertThat(admitted(LEAVE)).contains("orders");
    }

    @Test
    void a_key_that_is_lost_or_stopping_waits_for_nothing() {
        begin("backup");
        assertThat(step(LEAVE).waits()).isTrue();

        assertThat(windDown.step(LEAVE, false, open, false)).isEqualTo(Plan.LEAVE);
    }
}
