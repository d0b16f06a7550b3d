package dev.highlander.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Highlander;
import dev.highlander.components.ComponentContract;
import dev.highlander.components.ComponentNode;
import dev.highlander.components.Journal;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The contract of all components, for Spring Boot applications that work on a backlog of numbered messages. */
abstract class SpringComponentContract extends ComponentContract {
    static final int BACKLOG = 2000;

    static List<String> withBacklog(Broker broker) throws Exception {
        return Stream.concat(broker.properties().stream(), Stream.of("queue=" + broker.backlog(BACKLOG)))
                .toList();
    }

    static void run(Class<?> singleton, String[] args) throws IOException {
        ComponentNode node = new ComponentNode(args);
        new SpringApplicationBuilder(ListenerContract.Application.class, singleton)
                .properties("highlander.url=" + node.locksUrl, "highlander.node=" + node.name)
                .properties(node.arguments.toArray(String[]::new))
                .initializers(context -> context.getBeanFactory().registerSingleton("node", node))
                .run();
        node.obey(Highlander.find(ComponentNode.KEY).orElseThrow());
    }

    static void handle(ComponentNode node, String message) {
        node.handle(message, () -> {
            throw new StackOverflowError("on purpose");
        });
        ComponentNode.block(1);
    }

    /** A consumer that dies commits nothing, so only the first message after a death may be an earlier one. */
    @Test
    @Order(60)
    void no_message_was_skipped_and_none_was_repeated_after_a_stop() throws IOException {
        int next = 0;
        boolean hasDied = false;
        for (Journal.Line line : journal.lines()) {
            hasDied |= line.event().equals("FATAL");
            if (line.event().equals("begin")) {
                int number = Integer.parseInt(line.work());
                assertThat(number).as("%s in %s", line, journal).isBetween(hasDied ? 0 : next, next);
                next = after(number);
                hasDied = false;
            }
        }
    }

    int after(int number) {
        return number + 1;
    }
}
