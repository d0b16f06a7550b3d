package dev.highlander.cli.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * While the leftovers of an ended command are being stopped, another process may get the command's id. The children of that process
 * must be left alone.
 */
class ProcessTreeTest {
    @Test
    void the_children_of_who_has_the_number_now_are_not_the_commands() {
        ProcessTree tree = new ProcessTree("job", new Ended(), "test-" + UUID.randomUUID(), Enclosure.NONE);

        assertThat(tree.rest()).isEmpty();
        assertThat(tree.isGone()).isTrue();
    }

    /** Its number is another's, who has a child: this very process. */
    private static final class Ended extends EndedProcess {
        Ended() {
            super(0);
        }

        @Override
        public long pid() {
            return ProcessHandle.current().parent().orElseThrow().pid();
        }

        @Override
        public Stream<ProcessHandle> descendants() {
            return Stream.of(ProcessHandle.current());
        }
    }
}
