package dev.highlander.cli;

import dev.highlander.cli.place.Place;
import dev.highlander.cli.report.StatusSource;
import dev.highlander.lock.Node;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Sends a request to the nodes, and warns of each node that does not answer. */
abstract class RequestCommand extends PlaceCommand {
    /** The user and host that send the request, for the logs of the nodes. */
    static String asker() {
        return System.getProperty("user.name") + " on " + Node.here().lastingName();
    }

    /** The nodes that hold a key or wait for it, as far as the lock service knows them. */
    final List<String> known(Place place, Predicate<StatusSource.Row> rows) {
        return place.read().stream()
                .filter(rows)
                .flatMap(row -> Stream.concat(
                        row.node().stream(), row.waiting().stream().flatMap(List::stream)))
                .distinct()
                .toList();
    }

    final void tellWhoIsSilent(List<String> known, List<String> answered) {
        List<String> silent =
                known.stream().filter(node -> !answered.contains(node)).toList();
        if (!silent.isEmpty()) {
            tell("WARN", String.join(", ", silent) + " did not answer. Nodes of earlier versions obey no request.");
        }
    }
}
