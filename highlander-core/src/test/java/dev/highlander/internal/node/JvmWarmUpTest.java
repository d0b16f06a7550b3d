package dev.highlander.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.supervisor.Exit;
import dev.highlander.time.Time;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class JvmWarmUpTest {
    private static final Logger LOG = Logger.getLogger("dev.highlander");

    private final List<String> lines = new CopyOnWriteArrayList<>();

    private final class Lines extends Handler {
        @Override
        public void publish(LogRecord record) {
            String line = new SimpleFormatter().formatMessage(record);
            if (line.contains("rehearsal")) {
                lines.add(line);
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @EnumSource
    void a_warm_up_goes_through_its_last_term_and_closes(JvmWarmUp.Work work) {
        JvmWarmUp rehearsal = new JvmWarmUp(Time.system(), work);

        assertThat(rehearsal.run().join()).isEqualTo(Exit.stopped());
        assertThat(rehearsal.terms()).isEqualTo(4);
    }

    @ParameterizedTest
    @EnumSource
    void nobody_finds_it_or_reads_of_it(JvmWarmUp.Work work) {
        Handler handler = new Lines();
        LOG.addHandler(handler);
        LOG.setLevel(Level.ALL);
        try {
            CompletableFuture<Exit> closed = new JvmWarmUp(Time.system(), work).run();
            assertThat(Highlander.find("rehearsal")).isEmpty();
            assertThat(closed.join()).isEqualTo(Exit.stopped());
            LOG.info("A line about a rehearsal is heard.");
        } finally {
            LOG.setLevel(null);
            LOG.removeHandler(handler);
        }

        assertThat(lines).containsExactly("A line about a rehearsal is heard.");
    }
}
