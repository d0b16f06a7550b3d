package dev.highlander.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class MongoTest {
    @Test
    void explain_takes_several_hosts() {
        assertThat(InProcess.output(Map.of(), 0, "explain", "--locks=mongodb://127.0.0.1:1,127.0.0.1:2/shop"))
                .contains("never run at once", "highlander_locks");
    }

    @Test
    void a_password_on_the_command_line_is_refused() {
        assertThat(InProcess.output(Map.of(), 64, "explain", "--locks=mongodb://app:s3cret@127.0.0.1:1/shop"))
                .contains("HIGHLANDER_LOCKS")
                .doesNotContain("s3cret");
    }
}
