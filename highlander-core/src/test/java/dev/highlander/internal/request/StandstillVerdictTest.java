package dev.highlander.internal.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.Receipt;
import dev.highlander.Receipt.Outcome;
import dev.highlander.Request;
import dev.highlander.internal.access.LastTerm;
import dev.highlander.internal.request.MoveMessage.Contends;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.request.RollCall.Answers;
import dev.highlander.internal.request.StandstillMessage.Here;
import dev.highlander.internal.request.StandstillMessage.Stand;
import dev.highlander.internal.shared.SharedRecord;
import dev.highlander.lock.Holder;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.KeyDirectory.Roster;
import dev.highlander.lock.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Before each request, web-1:417 holds the key relay, and web-2 is connected too. */
class StandstillVerdictTest {
    private static final Key RELAY = Key.of("relay");
    private static final String WEB = "web-1:417";
    private static final DirectorySnapshot BOTH = snapshot(true, WEB, "web-2");

    private List<SharedRecord> stored = List.of();
    private List<Contends> contenders = List.of(new Contends("2", RELAY, Share.WAITS, "web-2"));

    private static DirectorySnapshot snapshot(boolean isHeld, String... connected) {
        Holder holder = new Holder(WEB, Optional.empty(), OptionalLong.empty(), Optional.empty());
        Roster roster = new Roster(Optional.of(List.of(connected)), Set.of("db-7:12"), Set.of(Key.of("backup")));
        return new DirectorySnapshot(
                List::of, isHeld ? List.of(Entry.held(RELAY, holder)) : List.of(), roster, Optional.empty());
    }

    private static Here here(String node, Stand stand, String... drains) {
        return new Here("call", node, node, NodeNames.machineOf(node), 0, stand, "", List.of(drains), "", false, "");
    }

    private Answers answers(Here... nodes) {
        return new Answers(List.of(nodes), List.of(), List.of(), contenders, false);
    }

    private RequestFindings findings(Request request, Here... nodes) {
        return new RequestFindings(request, "ops", BOTH, stored, answers(nodes));
    }

    private RequestFindings drain() {
        return findings(Request.drain("web-1"), here(WEB, Stand.FREE), here("web-2", Stand.APART));
    }

    private void store(String subject, String text) {
        stored = List.of(SharedRecord.of(SharedRecord.nameOf(subject), text));
    }

    @Test
    void a_name_is_known_by_a_living_node_a_stored_term_or_an_earlier_request() {
        store("node gone", "go node gone 1 anna");
        for (String node : List.of("web-1", WEB, "web-2", "db-7", "gone")) {
            assertThat(findings(Request.drain(node)).isKnown()).as(node).isTrue();
        }
        for (String key : List.of("relay", "relay ", "backup")) {
            assertThat(findings(Request.pause(key)).isKnown()).as(key).isTrue();
        }
        for (Request request : List.of(
                Request.drain("WEB-1"), Request.undrain("web-1:4"), Request.drain("relay"), Request.pause("gone"))) {
            assertThat(findings(request).isKnown()).as("%s", request).isFalse();
        }
        assertThat(findings(Request.drain("web1")).refusal(true).message()).endsWith("Did you mean web-1?");
    }

    @Test
    void a_refusal_suggests_neither_another_machine_nor_a_useless_force() {
        assertThat(findings(Request.drain("web-3")).refusal(true).message()).doesNotContain("Did you mean");
        assertThat(findings(Request.drain("web-3")).refusal(false).outcome()).isEqualTo(Outcome.NOT_DONE);
    }

    @Test
    void a_process_that_has_a_successor_on_its_machine_is_not_drained() {
        assertThat(findings(Request.drain("db-7:12")).isKnown()).isTrue();

        RequestFindings restarted = findings(Request.drain("db-7:12"), here("db-7:13", Stand.APART));

        assertThat(restarted.isKnown()).isFalse();
        assertThat(restarted.refusal(true).message()).endsWith("Did you mean db-7?");
    }

    @Test
    void a_node_whose_own_name_has_a_port_does_not_go_by_its_host() {
        Here named = new Here("call", "1", WEB, WEB, 0, Stand.APART, "", List.of(), "", false, "");

        assertThat(findings(Request.drain("web-1"), named).isKnown()).isFalse();
    }

    @Test
    void a_drain_that_is_obeyed_has_no_warning_unless_the_node_was_the_last() {
        Answers obeyed = answers(here(WEB, Stand.STILL), here("web-2", Stand.APART));
        assertThat(new StandstillVerdict(drain(), obeyed, BOTH, true).receipt())
                .isEqualTo(new Receipt(
                        Outcome.DONE, "web-1 is drained.", List.of(), List.of(WEB), List.of(), List.of(), true));

        contenders = List.of(new Contends("2", RELAY, Share.LEAVES, "web-2"));
        assertThat(new StandstillVerdict(drain(), obeyed, BOTH, true).receipt().warnings())
                .singleElement()
                .asString()
                .startsWith("No other node waits for relay.");

        contenders = List.of(new Contends("2", RELAY, Share.LEAVES, "web-2", "", false, true));
        assertThat(drain().orphans()).as("a job that follows another key").isEmpty();
    }

    @Test
    void a_drain_and_a_step_down_do_not_deny_a_standby_that_answers_late_or_never() {
        contenders = List.of();
        RequestFindings drain = findings(Request.drain("web-1"), here(WEB, Stand.FREE));
        Answers obeyed = answers(here(WEB, Stand.STILL), here("web-2", Stand.APART));

        assertThat(new StandstillVerdict(drain, obeyed, BOTH, true).receipt().warnings())
                .singleElement()
                .asString()
                .contains("web-2");
        assertThat(warningsOfStepDown()).singleElement().asString().contains("web-2");
        assertThat(warningsOfStepDown(new Contends("2", RELAY, Share.WAITS, "web-2")))
                .isEmpty();
    }

    private List<String> warningsOfStepDown(MoveMessage... late) {
        MoveMachine machine = MoveMachine.stepDown(RELAY, "ops", 0, MoveMachine.STEP_DOWN_NANOS);
        machine.on(List.of(late), 0);
        machine.on(List.of(new Contends("1", RELAY, Share.HAS, WEB)), 0);
        machine.on(List.of(new Contends("1", RELAY, Share.LEAVES, WEB)), 0);
        return new MoveVerdict(findings(Request.stepDown("relay"), here(WEB, Stand.FREE)), machine, false)
                .receipt()
                .warnings();
    }

    @Test
    void a_node_that_fell_silent_has_obeyed_only_if_it_is_known_to_be_gone() {
        Answers vanished = new Answers(List.of(), List.of(WEB), List.of(), List.of(), false);

        assertThat(new StandstillVerdict(drain(), vanished, snapshot(false, "web-2"), false)
                        .receipt()
                        .succeeded())
                .isTrue();
        for (DirectorySnapshot now : List.of(BOTH, DirectorySnapshot.NONE)) {
            Receipt receipt = new StandstillVerdict(drain(), vanished, now, true).receipt();
            assertThat(receipt.outcome()).isEqualTo(Outcome.LATE);
            assertThat(receipt.message())
                    .isEqualTo(WEB + " did not answer, and may still run something. The request is stored.");
            assertThat(receipt.busy()).containsExactly(WEB);
        }
    }

    @Test
    void a_silent_standby_is_named_and_fails_only_a_drain_that_is_not_stored() {
        RequestFindings pause = findings(Request.pause(RELAY), here(WEB, Stand.FREE));
        Receipt paused = new StandstillVerdict(pause, answers(here(WEB, Stand.STILL)), BOTH, false).receipt();
        assertThat(paused.succeeded()).isTrue();
        assertThat(paused.silent()).containsExactly("web-2");

        RequestFindings drain = findings(Request.drain("web-2"));
        assertThat(new StandstillVerdict(drain, answers(), BOTH, true).receipt().succeeded())
                .isTrue();
        assertThat(new StandstillVerdict(drain, answers(), BOTH, false)
                        .receipt()
                        .succeeded())
                .isFalse();
    }

    @Test
    void a_node_that_does_not_obey_fails_the_request_with_its_reason() {
        Here blind = new Here("call", "1", WEB, "web-1", 0, Stand.STILL, "Grant it.", List.of(), "", false, "");

        Receipt receipt = new StandstillVerdict(findings(Request.resume(RELAY)), answers(blind), BOTH, true).receipt();

        assertThat(receipt.outcome()).isEqualTo(Outcome.NOT_DONE);
        assertThat(receipt.message()).isEqualTo(WEB + " did not obey. Grant it.");
    }

    @Test
    void an_undrain_names_the_drain_that_still_holds_even_if_the_node_is_down() {
        RequestFindings ofMachine = findings(Request.undrain("web-1"));
        assertThat(new StandstillVerdict(ofMachine, answers(here(WEB, Stand.FREE, WEB)), BOTH, true)
                        .receipt()
                        .message())
                .contains("stays drained, under the name " + WEB);

        store("node db-7", "standstill node db-7 1 lasting anna");
        assertThat(new StandstillVerdict(findings(Request.undrain("db-7:12")), answers(), BOTH, true)
                        .receipt()
                        .message())
                .contains("stays drained, under the name db-7.");
    }

    @Test
    void a_request_that_nobody_hears_or_stores_fails_even_if_it_is_forced() {
        RequestFindings forced = findings(Request.drain("nobody").force());

        assertThat(new StandstillVerdict(forced, answers(here("web-2", Stand.APART)), BOTH, false)
                        .receipt()
                        .outcome())
                .isEqualTo(Outcome.NOT_DONE);
    }

    @Test
    void an_asker_that_is_cut_off_blames_no_node() {
        Answers none = new Answers(List.of(), List.of(), List.of(), List.of(), true);

        Receipt receipt = new StandstillVerdict(drain(), none, BOTH, true).receipt();

        assertThat(receipt.message()).contains("Check its connection").doesNotContain(WEB);
        assertThat(receipt.silent()).isEmpty();
        assertThat(receipt.nodes()).isEmpty();
    }

    private static List<LastTerm> lastTerm(String node, LastTerm.End end) {
        return List.of(
                new LastTerm(RELAY, 7, end, Optional.of(node), Optional.empty(), Optional.of(Duration.ofMinutes(1))));
    }

    @Test
    void without_stored_terms_only_a_running_holder_proves_that_no_other_runs() {
        Entry held = BOTH.keys().get(0);
        Entry running = new Entry(RELAY, KeyDirectory.State.RUNNING, held.holder(), held.waiting());
        DirectorySnapshot runs = new DirectorySnapshot(List::of, List.of(running), BOTH.roster(), Optional.empty());
        Answers free = answers(here(WEB, Stand.FREE));
        Answers still = answers(here(WEB, Stand.STILL));

        for (DirectorySnapshot before : List.of(runs, BOTH, snapshot(false, WEB))) {
            RequestFindings pause = new RequestFindings(Request.pause(RELAY), "ops", before, stored, free);
            assertThat(new UnseenHolder(pause, still, List.of()).mayRun()).isEqualTo(!before.equals(runs));
            assertThat(new UnseenHolder(pause, answers(), List.of()).mayRun()).isTrue();
        }
        assertThat(new UnseenHolder(drain(), still, List.of()).mayRun()).isFalse();
        assertThat(new UnseenHolder(drain(), answers(), List.of()).mayRun()).isTrue();
    }

    @Test
    void a_term_without_an_end_may_run_for_its_own_lease_unless_its_node_confirms() {
        Answers still = answers(here(WEB, Stand.STILL));
        for (RequestFindings before : List.of(drain(), findings(Request.pause(RELAY), here(WEB, Stand.FREE)))) {
            UnseenHolder away = new UnseenHolder(before, still, lastTerm("web-1:9", LastTerm.End.OPEN));
            assertThat(away.mayRun()).isTrue();
            assertThat(away.lease(List.of(Duration.ofSeconds(5)), Lease.DEFAULT).length())
                    .hasMinutes(1);
            assertThat(new UnseenHolder(before, still, lastTerm("web-1:9", LastTerm.End.STOPPED)).mayRun())
                    .isFalse();
            assertThat(new UnseenHolder(before, still, lastTerm(WEB, LastTerm.End.OPEN)).mayRun())
                    .isFalse();
        }
        assertThat(new UnseenHolder(drain(), still, lastTerm("db-7", LastTerm.End.OPEN)).mayRun())
                .isFalse();
    }
}
