package dev.highlander.cluster;

import dev.highlander.cluster.StatusFormat.Visit;
import dev.highlander.lock.Namespace;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jgroups.Address;
import org.jgroups.util.NameCache;

/**
 * The names of the members. JGroups spreads the name of each channel, so any member can name the others, even frozen ones.
 *
 * <p>A channel is named {@code node [namespace]}. A member whose name has no namespace counts in each one.
 */
final class MemberNames {
    /** Asks for the names. No namespace is empty, so a member that takes this for an ordinary visit answers with no texts. */
    static final Visit QUESTION = new Visit(new UUID(0, 0), "", List.of());

    private MemberNames() {}

    static String ofChannel(String node, Namespace namespace) {
        return node + suffix(namespace);
    }

    private static String suffix(Namespace namespace) {
        return " [" + namespace.name() + "]";
    }

    /** Returns a text for each member whose name has arrived. The member's id tells processes of one name apart. */
    static List<String> answer(Collection<Address> members) {
        return members.stream()
                .flatMap(member -> Stream.ofNullable(NameCache.get(member)).map(name -> Link.peer(member) + " " + name))
                .toList();
    }

    /** Returns the nodes of {@code namespace} in the texts of several answers, or nothing if no answer has a text. */
    static Optional<List<String>> in(Namespace namespace, Stream<String> texts) {
        String suffix = suffix(namespace);
        List<String> channels = texts.distinct()
                .map(text -> text.substring(text.indexOf(' ') + 1))
                .toList();
        if (channels.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(channels.stream()
                .filter(name -> name.endsWith(suffix) || !name.matches(".* \\[.*]"))
                .map(name -> name.endsWith(suffix) ? name.substring(0, name.length() - suffix.length()) : name)
                .sorted()
                .toList());
    }
}
