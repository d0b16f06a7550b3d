package dev.highlander;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.node.OpenSingleton;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.request.Trouble.Kind;
import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Subscription;
import dev.highlander.supervisor.Backoff;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Exit;
import dev.highlander.supervisor.StopReason;
import dev.highlander.supervisor.Supervisor;
import dev.highlander.supervisor.SupervisorSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A wrapped singleton reports the trouble of the children in its tree, while it goes on running. */
class TreeTroubleTest {
    private final Stage stage = Stage.simple();
    private final Stage.Puppets fetch = stage.puppets();
    private final Stage.Puppets store = stage.puppets();
    private final ChildSpec[] children = {ChildSpec.of("fetch", fetch), ChildSpec.of("store", store)};
    private Child root;

    private void startRoot(SupervisorSpec app) throws Exception {
        stage.locks.automatic();
        root = ChildSpec.tree("app", app).start().start(stage.time);
        stage.time.runUntilIdle();
    }

    private void start(SupervisorSpec tree) throws Exception {
        startRoot(Supervisor.oneForOne(stage.highlander.wrap(ChildSpec.tree("imports", tree))));
    }

    @AfterEach
    void stopAll() {
        root.kill(StopReason.SHUTDOWN);
        stage.time.runUntilIdle();
        fetch.all.forEach(each -> each.end(Exit.stopped()));
        store.all.forEach(each -> each.end(Exit.stopped()));
    }

    private Optional<Trouble> trouble() {
        OpenSingleton singleton = (OpenSingleton) stage.highlander.singletons().get(0);
        assertThat(singleton.state()).isEqualTo(State.RUNNING);
        return singleton.hints().trouble();
    }

    private void assertTrouble(Kind kind, String words) {
        assertThat(trouble().map(Trouble::kind)).contains(kind);
        assertThat(trouble().orElseThrow().text()).contains(words);
    }

    @Test
    void a_child_that_is_stuck_in_a_restart_shows_until_it_ends() throws Exception {
        start(Supervisor.oneForAll(children));
        fetch.last().end(Exit.completed());
        stage.time.advance(ofSeconds(6));
        assertTrouble(Kind.CHILD_STUCK, "store");

        store.last().end(Exit.stopped());

        assertThat(trouble()).isEmpty();
    }

    @Test
    void a_dead_component_whose_stop_throws_shows_and_its_sibling_goes_on() throws Exception {
        ChildSpec dead = ChildSpec.component(
                "orders",
                () -> {},
                () -> {
                    throw new IOException();
                },
                () -> false);
        start(Supervisor.oneForOne(children[0], dead));

        stage.time.advance(ofSeconds(1));
        stage.time.runUntil(() -> trouble().isPresent());

        assertTrouble(Kind.CHILD_STUCK, "orders threw " + IOException.class.getName());
        assertThat(fetch.last().asked).isEmpty();
    }

    @Test
    void a_child_that_keeps_failing_shows_for_five_minutes_even_if_its_tree_has_given_up() throws Exception {
        start(Supervisor.oneForOne(children[0]));
        for (int i = 0; i < 4; i++) {
            fetch.last().end(Stage.failed("broken"));
        }
        assertThat(stage.locks.holds()).hasSize(2);
        assertTrouble(Kind.CHILD_KEEPS_FAILING, "fetch");

        stage.time.advance(ofMinutes(5));

        assertThat(trouble()).isEmpty();
    }

    @Test
    void a_child_that_ends_normally_is_no_trouble_in_a_tree_or_wrapped() throws Exception {
        startRoot(Supervisor.oneForOne(
                stage.highlander.wrap(ChildSpec.tree("imports", Supervisor.oneForOne(children[0]))),
                stage.highlander.wrap(children[1])));
        for (int i = 0; i < 3; i++) {
            fetch.last().end(Exit.completed());
            store.last().end(Exit.completed());
        }

        assertThat(stage.highlander.singletons())
                .hasSize(2)
                .allMatch(each -> ((OpenSingleton) each).hints().trouble().isEmpty());
    }

    @Test
    void the_status_hears_of_a_wrapped_child_during_the_backoff_of_its_supervisor() throws Exception {
        startRoot(Supervisor.oneForOne(stage.highlander.wrap(children[0])).backoff(Backoff.DEFAULT));
        fetch.last().end(Stage.failed("refused"));
        assertThat(answersToStatus()).singleElement().asString().contains("fetch", "IllegalStateException");

        root.stop(StopReason.SHUTDOWN, Long.MAX_VALUE);

        assertThat(answersToStatus()).isEmpty();
    }

    private List<String> answersToStatus() {
        Messages nodes = stage.locks.messages().orElseThrow();
        List<String> texts = new ArrayList<>();
        Subscription listening = nodes.listen(texts::add);
        MessageCodec.send(nodes, List.of(ClaimsMessage.QUESTION));
        stage.time.runUntilIdle();
        listening.close();
        texts.remove(ClaimsMessage.QUESTION);
        return texts;
    }

    @Test
    void a_restart_that_hangs_shows() throws Exception {
        start(Supervisor.oneForOne(children));
        stage.isReady = false;
        store.last().end(Exit.completed());

        stage.time.advance(ofMinutes(3));

        assertTrouble(Kind.NEVER_READY, "store");
    }

    @Test
    void the_root_of_the_guide_outlasts_an_hour_in_which_five_wrapped_children_can_not_start() throws Exception {
        long brokerReturnsAt = stage.time.nanos() + ofHours(1).toNanos();
        Exception refused = (Exception) Stage.failed("refused").cause().orElseThrow();
        ChildSpec[] subscribers = IntStream.range(0, 5)
                .mapToObj(i -> stage.highlander.wrap(ChildSpec.of("subscriber-" + i, () -> {
                    if (stage.time.nanos() < brokerReturnsAt) {
                        throw refused;
                    }
                    return fetch.start();
                })))
                .toArray(ChildSpec[]::new);
        startRoot(Supervisor.oneForOne(subscribers).backoff(Backoff.DEFAULT).maxRestarts(20, ofSeconds(5)));

        stage.time.advance(ofMinutes(62));

        assertThat(stage.highlander.singletons()).hasSize(5).allMatch(Singleton::isRunning);
    }

    @Test
    void a_child_that_notices_a_lost_key_before_its_supervisor_gets_no_warning() throws Exception {
        start(Supervisor.oneForOne(children));
        Runnable fail = () -> fetch.last().end(Stage.failed("broken"));
        assertThat(JobLines.in("dev.highlander.supervisor", Level.WARNING, fail))
                .hasSize(1);

        stage.hold().deadBy(stage.time.nanos());

        assertThat(JobLines.in("dev.highlander.supervisor", Level.WARNING, fail))
                .isEmpty();
    }
}
