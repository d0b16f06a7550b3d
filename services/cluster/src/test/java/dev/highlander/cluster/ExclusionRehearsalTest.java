package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jgroups.View;
import org.junit.jupiter.api.Test;

class ExclusionRehearsalTest {
    private final List<String> lines = new CopyOnWriteArrayList<>();

    private final class Lines extends Handler {
        @Override
        public void publish(LogRecord line) {
            if (line.getLevel().intValue() >= Level.INFO.intValue()
                    && String.valueOf(line.getMessage()).contains("rehearsal")) {
                lines.add(line.getLoggerName() + ": " + line.getMessage());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    @Test
    void the_member_is_excluded_and_nobody_reads_of_it() throws Exception {
        Logger root = Logger.getLogger("");
        Handler handler = new Lines();
        root.addHandler(handler);
        View left;
        try {
            left = ExclusionRehearsal.run();
            Logger.getLogger("org.jgroups").info("A line about a rehearsal is heard.");
        } finally {
            root.removeHandler(handler);
        }

        assertThat(left.getViewId().getId()).isEqualTo(2);
        assertThat(left.getMembers()).hasSize(1);
        assertThat(lines).containsExactly("org.jgroups: A line about a rehearsal is heard.");
    }
}
