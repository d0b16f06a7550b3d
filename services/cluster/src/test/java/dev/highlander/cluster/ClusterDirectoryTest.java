package dev.highlander.cluster;

import static dev.highlander.lock.KeyDirectory.State.HELD;
import static dev.highlander.lock.KeyDirectory.State.RUNNING;
import static dev.highlander.lock.KeyDirectory.State.SILENT;
import static dev.highlander.lock.KeyDirectory.State.WANTED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.cluster.internal.protocol.ClusterKey;
import dev.highlander.cluster.internal.protocol.ClusterMessage.ReportedTerm;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Stage;
import dev.highlander.cluster.internal.protocol.ClusterMessage.Who;
import dev.highlander.cluster.internal.protocol.MemberStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The directory combines the answers of all members, and names those that are silent. */
class ClusterDirectoryTest {
    private final Map<String, StatusFormat.Answer> answers = new TreeMap<>();
    private final List<String> members = new ArrayList<>();
    private final List<String> asked = new ArrayList<>();

    private static ClusterKey key(String text) {
        return ClusterKey.of(Key.of(text), Namespace.DEFAULT);
    }

    private static ReportedTerm held(String key, Stage stage) {
        return new ReportedTerm(key(key), 7, 1_000_000, stage);
    }

    private static UUID run(String node) {
        return UUID.nameUUIDFromBytes(node.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private static MemberStatus.Known known(String key, String node) {
        return new MemberStatus.Known(key(key), new Contender(node, run(node), 7, Instant.EPOCH));
    }

    private void member(String node, List<ReportedTerm> holds, List<String> wants, MemberStatus.Known... known) {
        members.add(at(node));
        MemberStatus roster = new MemberStatus(
                new Who(node, run(node), 1000, 0),
                holds,
                wants.stream().map(ClusterDirectoryTest::key).toList(),
                known.length == 0 ? Optional.empty() : Optional.of(List.of(known)));
        answers.put(at(node), new StatusFormat.Answer(members, roster));
    }

    /** Node {@code a} has port 1, and so on. */
    private static String at(String node) {
        return "127.0.0.1:" + (node.charAt(0) - 'a' + 1);
    }

    private List<String> read(String... first) {
        ClusterDirectory directory = new ClusterDirectory("orders", Namespace.DEFAULT, member -> {
            synchronized (asked) {
                asked.add(member.toString());
            }
            StatusFormat.Answer answer = answers.get(member.toString());
            if (answer == null) {
                throw members.contains(member.toString()) ? new IOException("silent") : new ConnectException("refused");
            }
            return answer;
        });
        return directory
                .read(List.of(first).stream()
                        .map(node -> HostPort.parse("peer", at(node)))
                        .toList())
                .stream()
                .map(status -> status.key() + " " + status.state() + " "
                        + status.holder().map(holder -> holder.node()).orElse("-") + " "
                        + status.waiting().orElseThrow())
                .toList();
    }

    @Test
    void each_member_speaks_for_itself_and_the_others_are_found_by_it() {
        member("a", List.of(held("mail", Stage.RUNNING)), List.of("poll"), known("mail", "a"), known("poll", "b"));
        member("b", List.of(held("poll", Stage.ENDING)), List.of("mail"));

        assertThat(read("b", "z")).containsExactly("mail " + RUNNING + " a [b]", "poll " + HELD + " b [a]");
        assertThat(asked).containsExactlyInAnyOrder(at("a"), at("b"), at("z"));
    }

    @Test
    void for_one_that_does_not_answer_the_registry_does() {
        member("a", List.of(), List.of("mail", "free"), known("mail", "b"));
        members.add(at("b"));

        assertThat(read("a")).containsExactly("free " + WANTED + " - [a]", "mail " + SILENT + " b [a]");
    }

    @Test
    void where_it_is_the_registry_that_does_not_answer_nobody_knows_what_is_free() {
        member("b", List.of(), List.of("mail"));
        members.add(at("a"));

        assertThat(read("b")).containsExactly("mail " + SILENT + " - [b]");
    }

    @Test
    void a_key_that_runs_on_each_side_of_a_split_is_there_twice() {
        member("a", List.of(held("mail", Stage.RUNNING)), List.of(), known("mail", "a"));
        member("b", List.of(held("mail", Stage.RUNNING)), List.of(), known("mail", "b"));

        assertThat(read("a", "b")).containsExactlyInAnyOrder("mail RUNNING a []", "mail RUNNING b []");
    }

    @Test
    void nobody_there_is_told_with_who_was_asked() {
        assertThatThrownBy(() -> read("y"))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContainingAll("orders", "127.0.0.1:25");
    }
}
