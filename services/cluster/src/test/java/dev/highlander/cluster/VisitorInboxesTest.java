package dev.highlander.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.cluster.StatusFormat.Visit;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class VisitorInboxesTest {
    private final VisitorInboxes visitors = new VisitorInboxes();

    private List<String> visit(int visitor, String namespace, long now) {
        return visitors.visited(new Visit(new UUID(0, visitor), namespace, List.of()), now);
    }

    @Test
    void each_visitor_hears_once_what_was_said_in_its_namespace_since_it_came() {
        visitors.heard("orders", "too early");
        assertThat(visit(1, "orders", 0)).isEmpty();
        visitors.heard("orders", "one");
        visitors.heard("mails", "other");
        assertThat(visit(2, "orders", 1)).isEmpty();
        visitors.heard("orders", "two");

        assertThat(visit(1, "orders", 2)).containsExactly("one", "two");
        assertThat(visit(1, "orders", 3)).isEmpty();
        assertThat(visit(2, "orders", 3)).containsExactly("two");
    }

    @Test
    void a_visitor_that_is_gone_costs_nothing() {
        assertThat(visit(1, "orders", 0)).isEmpty();
        visitors.heard("orders", "one");

        assertThat(visit(2, "orders", VisitorInboxes.TIMEOUT_NANOS)).isEmpty();
        assertThat(visit(1, "orders", VisitorInboxes.TIMEOUT_NANOS)).isEmpty();
    }
}
