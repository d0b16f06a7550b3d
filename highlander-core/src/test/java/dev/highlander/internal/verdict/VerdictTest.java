package dev.highlander.internal.verdict;

import static dev.highlander.internal.access.LastTerm.End.OPEN;
import static dev.highlander.internal.access.LastTerm.End.REMOVED;
import static dev.highlander.internal.access.LastTerm.End.STOPPED;
import static dev.highlander.internal.request.MoveMessage.Share.HAS;
import static dev.highlander.internal.request.MoveMessage.Share.LEAVES;
import static dev.highlander.internal.verdict.Listing.Kind.ENDED;
import static dev.highlander.internal.verdict.Listing.Kind.FAILING;
import static dev.highlander.internal.verdict.Listing.Kind.READY;
import static dev.highlander.internal.verdict.Listing.Kind.UNFIT;
import static dev.highlander.internal.verdict.Situation.NOW;
import static dev.highlander.internal.verdict.Situation.RELAY;
import static dev.highlander.internal.verdict.Situation.ended;
import static dev.highlander.internal.verdict.Situation.expiring;
import static dev.highlander.internal.verdict.Situation.leftInPause;
import static dev.highlander.internal.verdict.Situation.nothing;
import static dev.highlander.internal.verdict.Situation.running;
import static dev.highlander.internal.verdict.Situation.settling;
import static dev.highlander.job.RunRecord.Outcome.FAILED;
import static dev.highlander.job.RunRecord.Outcome.MISSED;
import static dev.highlander.job.RunRecord.Outcome.RUNNING;
import static dev.highlander.job.RunRecord.Outcome.SKIPPED;
import static dev.highlander.job.RunRecord.Outcome.SUCCEEDED;
import static dev.highlander.job.RunRecord.Outcome.TIMED_OUT;
import static dev.highlander.job.RunRecord.Outcome.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.internal.access.LastTerm.End;
import dev.highlander.internal.job.request.Departures;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.MoveMessage.Share;
import dev.highlander.internal.request.Trouble;
import dev.highlander.internal.verdict.Reading.Gap;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class VerdictTest {
    @TestFactory
    Stream<DynamicTest> each_situation_has_its_verdict() {
        return Stream.of(
                row("all is well", running().standby("b"), "well running"),
                row("a job has recovered", running().job(SUCCEEDED, FAILED), "well idle"),
                row("paused", nothing().paused("relay").overdueJob(), "well paused note PAUSED"),
                row(
                        "paused after a failure",
                        nothing().paused("relay").job(FAILED),
                        "well paused note PAUSED RUN_FAILED"),
                row(
                        "its shared key is paused",
                        nothing().agent("a", "1", READY).paused("shared"),
                        "well paused note PAUSED"),
                row(
                        "a pause waits for a run",
                        running().paused("relay").job(RUNNING).lasting(600),
                        "well running note PAUSED_BUT_HELD"),
                row(
                        "a pause is ignored",
                        running().paused("relay").lasting(600),
                        "warning running warning PAUSED_BUT_HELD"),
                row("just resumed", ended(STOPPED, 30).standby("a").job(SKIPPED), "well wanted note SETTLING"),
                row(
                        "a node is drained",
                        running().drained("b").gap(Gap.Part.OBEDIENCE),
                        "well running REQUEST_PENDING DRAINED"),
                row(
                        "a job was removed",
                        ended(STOPPED, 0).job("removed", false, 5, FAILED).paused("spare"),
                        "well PAUSED"),
                row("a daemon was retired", ended(REMOVED, 0).paused("spare"), "well PAUSED"),
                row("stopped before a tick", ended(STOPPED, 0).job(SUCCEEDED), "well gone note NO_NODE"),
                row(
                        "stopped, and a tick is overdue",
                        ended(STOPPED, 5).overdueJob(),
                        "problem gone problem JOB_WITHOUT_NODE"),
                row(
                        "stopped after a failure",
                        ended(STOPPED, 0).job(FAILED),
                        "problem gone problem RUN_FAILED NO_NODE"),
                row(
                        "stopped before a retry",
                        ended(STOPPED, 0).job(FAILED).retryPending(),
                        "problem gone problem RUN_FAILED NO_NODE"),
                row("stopped in a pause", leftInPause(FAILED).paused("relay"), "well paused note PAUSED RUN_FAILED"),
                row(
                        "stopped in a shared key's pause",
                        leftInPause(FAILED).paused("shared"),
                        "well gone note NO_NODE RUN_FAILED PAUSED"),
                row(
                        "only the record has the pause",
                        leftInPause(FAILED).withoutNotes(),
                        "well gone note NO_NODE RUN_FAILED"),
                row(
                        "resumed without a node",
                        leftInPause(FAILED).acknowledged(0),
                        "problem gone problem JOB_WITHOUT_NODE RUN_FAILED"),
                row("cron needs no node", ended(STOPPED, 30).job("", false, 30, SUCCEEDED), "well gone note NO_NODE"),
                row(
                        "acknowledged",
                        running().job("daily", false, 5, FAILED).acknowledged(0),
                        "well idle note RUN_FAILED"),
                row(
                        "a missed tick is acknowledged",
                        running().job(SKIPPED, MISSED).acknowledged(1),
                        "well idle note RUN_MISSED"),
                row(
                        "the next tick fails",
                        running().job(FAILED, FAILED).acknowledged(1),
                        "problem idle problem RUN_FAILED"),
                row(
                        "the next try fails",
                        running().retrying(0, FAILED, FAILED).acknowledged(1),
                        "problem idle problem RUN_FAILED"),
                row(
                        "acknowledged, but overdue",
                        running().job("daily", true, 0, FAILED).acknowledged(0),
                        "problem idle problem RUN_OVERDUE RUN_FAILED"),
                row(
                        "acknowledged, but a run hangs",
                        running().job("daily", false, 5, RUNNING, FAILED).acknowledged(1),
                        "problem running problem RUN_HANGS RUN_FAILED"),
                row(
                        "a command's failure is acknowledged",
                        ended(STOPPED, 0)
                                .reason("failed")
                                .job("", false, 0, FAILED)
                                .acknowledged(0),
                        "well gone note NO_NODE RUN_FAILED"),
                row("not ready yet", running().starting(""), "well held note STARTING"),
                row("not ready for long", running().starting("").lasting(121), "problem held problem NO_COPY"),
                row("never ready", running().starting("it does not get ready."), "problem held problem NEVER_READY"),
                row("cron has run it", ended(STOPPED, 0).reason("completed"), "well gone"),
                row("between runs from cron", nothing().job("--once-per 1h", false, 0, SUCCEEDED), "well idle"),
                row(
                        "a run from cron failed",
                        ended(STOPPED, 0).job("--once-per 1h", false, 0, FAILED),
                        "problem idle problem RUN_FAILED"),
                row("a first start", settling().lasting(13), "well held note SETTLING"),
                row("a tick during a first start", running().job(UNKNOWN), "well idle note RUN_UNKNOWN"),
                row(
                        "no run has followed it",
                        running().job("daily", false, 2, UNKNOWN),
                        "problem idle problem NO_SUCCESS RUN_UNKNOWN"),
                row("a tick during a takeover", running().job(UNKNOWN, SUCCEEDED), "warning idle warning RUN_UNKNOWN"),
                row("a takeover", ended(OPEN, 30).standby("b").lasting(13), "well wanted note TAKEOVER"),
                row("a lease runs out", expiring().standby("b").silent("a"), "well silent note TAKEOVER"),
                row("a late takeover", ended(OPEN, 0).standby("b").lasting(121), "problem wanted problem NO_COPY"),
                row("a holder never starts", settling().lasting(121), "problem held problem NO_COPY"),
                row(
                        "the last run failed",
                        running().job(RUNNING, SKIPPED, FAILED),
                        "problem running problem RUN_FAILED"),
                row("a run hangs", running().job("daily", false, 5, RUNNING), "problem running problem RUN_HANGS"),
                row("a tick is overdue", running().job("daily", true, 0), "problem idle problem RUN_OVERDUE"),
                row("the next tick is no retry", running().job(RUNNING, MISSED), "problem running problem RUN_MISSED"),
                row("a tick was missed", running().job(MISSED), "problem idle problem RUN_MISSED"),
                row(
                        "a crash loop in an agent",
                        nothing().agent("a", "1", FAILING),
                        "problem failing problem AWAITS_RESTART"),
                row("a crash without a code", nothing().trouble("a", LEAVES, false), "problem failing problem TROUBLE"),
                row("looping or never ready", running().trouble("a", HAS, true), "problem running problem TROUBLE"),
                row(
                        "stuck in a pause",
                        running().paused("relay").trouble("a", HAS, true),
                        "problem running problem TROUBLE PAUSED_BUT_HELD"),
                row("stopped on purpose", running().says(Trouble.STOPPED), "well running note STOPPED"),
                row(
                        "alone after a step-down",
                        nothing().says("a", true, new ClaimsMessage.Claim(RELAY, LEAVES, "", false)),
                        "well wanted note STANDING_ASIDE"),
                row("waiting for its broker", running().says(Trouble.NOT_RECEIVING), "well running note NOT_RECEIVING"),
                row(
                        "stopped by an error",
                        running().says(new Trouble(Trouble.Kind.STOPPED_BY_ERROR, "why")),
                        "problem running problem STOPPED_BY_ERROR"),
                row(
                        "a few failed polls",
                        running().says(new Trouble(Trouble.Kind.WORK_FAILED, "why")),
                        "well running note WORK_FAILED"),
                row(
                        "a few failed polls, and a failure on the standby",
                        running()
                                .says(new Trouble(Trouble.Kind.WORK_FAILED, "why"))
                                .trouble("b", LEAVES, false),
                        "warning running warning TROUBLE WORK_FAILED"),
                row(
                        "polls that keep failing",
                        running().says(new Trouble(Trouble.Kind.WORK_KEEPS_FAILING, "why")),
                        "problem running problem WORK_KEEPS_FAILING"),
                row("two applications", running().reports("a", "SHARED_KEY"), "warning running SHARED_KEY"),
                row("a loop across agents, held", looping(running()), "problem running problem TROUBLE"),
                row("a loop across agents, free", looping(nothing()), "problem failing problem TROUBLE"),
                row(
                        "Redis has failed over",
                        running().reports("b", "RECORDS_MAY_BE_OLD"),
                        "warning running RECORDS_MAY_BE_OLD"),
                row(
                        "a cluster of one",
                        running().reports("a", "ALONE").reports("b", "FIRST_WAIT"),
                        "well running ALONE FIRST_WAIT"),
                row("a retry is pending", running().retrying(0, FAILED).retryPending(), "well idle note RUN_FAILED"),
                row("a retry runs", running().retrying(0, RUNNING, FAILED), "well running note RUN_FAILED"),
                row("no try is left", running().retrying(0, FAILED, FAILED), "problem idle problem RUN_FAILED"),
                row(
                        "retries for hours",
                        running().retrying(2, FAILED).retryPending(),
                        "problem idle problem NO_SUCCESS RUN_FAILED"),
                row("each tick fails", running().job(FAILED, FAILED).retryPending(), "problem idle problem RUN_FAILED"),
                row("one crash", running().trouble("a", HAS, false), "warning running warning TROUBLE"),
                row(
                        "a loop that has moved away",
                        running().trouble("b", LEAVES, true),
                        "warning running warning TROUBLE"),
                row(
                        "a failure without a restart",
                        ended(STOPPED, 0).reason("failed"),
                        "problem gone problem TERM_FAILED"),
                row("a daemon has ended", nothing().agent("a", "1", ENDED), "warning ended warning DAEMON_ENDED"),
                row("no agent can run it", nothing().agent("a", "1", UNFIT), "problem unfit problem JOB_UNFIT"),
                row("one agent can't run it", running().agent("b", "1", UNFIT), "warning running warning JOB_UNFIT"),
                row("a refused file", running().otherAgent(true), "problem running FILE_REFUSED"),
                row("a notice can't be sent", running().unsentNotice(), "warning running NOTICES_FAILING"),
                row(
                        "different files",
                        running().agent("a", "1", READY).otherAgent(false),
                        "well running note NOT_IN_ALL_FILES"),
                row(
                        "the holder of its shared key lacks it",
                        nothing().agent("a", "1", READY).otherAgent(false).sharedKeyOn("z"),
                        "problem wanted problem GROUP_LACKS_JOB"),
                row(
                        "a standby of its shared key lacks it",
                        nothing().agent("a", "1", READY).otherAgent(false).sharedKeyOn("a"),
                        "well wanted note SETTLING NOT_IN_ALL_FILES"),
                row(
                        "the holder lacks a paused job",
                        nothing()
                                .agent("a", "1", READY)
                                .otherAgent(false)
                                .sharedKeyOn("z")
                                .paused("relay"),
                        "well paused note PAUSED NOT_IN_ALL_FILES"),
                row(
                        "two versions",
                        running().agent("a", "1", READY).agent("a", "2", READY),
                        "warning running warning FILES_DIFFER"),
                row("killed just after a heartbeat", running().standby("b").silent("a"), "well silent note TAKEOVER"),
                row(
                        "silent for long",
                        running().standby("b").silent("a").lasting(121),
                        "problem silent problem HOLDER_SILENT"),
                row(
                        "frozen on lock files",
                        running().onFiles().standby("b").silent("a"),
                        "problem silent problem HOLDER_SILENT"),
                row("frozen without a standby", expiring(), "problem silent problem HOLDER_SILENT"),
                row("all nodes died yesterday", ended(OPEN, 30), "problem missing problem HOLDER_DIED"),
                row("all nodes are drained", nothing().drained("a"), "problem wanted problem NO_COPY DRAINED"),
                row(
                        "two holders",
                        running().listed("b", State.RUNNING, OptionalLong.of(2)),
                        "problem running problem SEVERAL_HOLDERS"),
                row("the last standby has died", running().deadAgent(), "warning running warning STANDBY_DIED"),
                row("a new agent replaces a dead one", settling().deadAgent().lasting(16), "well held note TAKEOVER"),
                row("the new agent never starts", settling().deadAgent().lasting(121), "problem held problem NO_COPY"),
                row("another standby is left", running().deadAgent().standby("c"), "well running note STANDBY_DIED"),
                row("a job was renamed", running().overdueJob().renamed(), "well idle note RUN_OVERDUE"),
                row("renamed after a failure", running().job(FAILED).renamed(), "well idle note RUN_FAILED"),
                row(
                        "a silent node may have it",
                        running().overdueJob().renamed().silent("b"),
                        "problem idle problem RUN_OVERDUE STATUS_INCOMPLETE"),
                row(
                        "no node was asked for it",
                        running().overdueJob().renamed().gap(Gap.Part.NODES),
                        "problem idle problem RUN_OVERDUE STATUS_INCOMPLETE"),
                row(
                        "its key has no node either",
                        ended(STOPPED, 5).overdueJob().renamed(),
                        "problem gone problem JOB_WITHOUT_NODE"),
                row("the lock service is down", running().outage(), "unknown running STATUS_UNREADABLE"),
                row("a table is forbidden", running().gap(Gap.Part.JOBS), "unknown running STATUS_INCOMPLETE"),
                row(
                        "a reader sees a failure",
                        running().gap(Gap.Part.NODES).job(FAILED),
                        "problem idle problem RUN_FAILED STATUS_INCOMPLETE"),
                row("a node does not answer", running().silent("b"), "unknown running STATUS_INCOMPLETE"),
                row("a term with an unknown end", ended(End.UNKNOWN, 0), "unknown gone note NO_NODE"),
                row("a mistyped namespace", nothing(), "unknown"));
    }

    /** {@code expected} has the overall verdict, the state of the key if it is shown, its level if it has a concern, and all codes. */
    static DynamicTest row(String name, Situation situation, String expected) {
        return DynamicTest.dynamicTest(name, () -> {
            Verdict verdict = situation.verdict();
            List<String> words = new ArrayList<>(List.of(verdict.overall().name()));
            for (KeyVerdict key : verdict.only(RELAY::equals).keys()) {
                words.add(key.state().name());
                Concern.worst(key.concerns()).ifPresent(level -> words.add(level.name()));
            }
            verdict.concerns().stream().map(Concern::code).distinct().forEach(words::add);
            assertThat(String.join(" ", words))
                    .as("%s: %s", name, verdict.concerns())
                    .isEqualToIgnoringCase(expected);
        });
    }

    @Test
    void an_overdue_job_names_the_problem_of_its_record_as_the_cause() {
        assertThat(running().recordProblem("No right.").overdueJob().verdict().concerns())
                .map(Concern::remedy)
                .containsOnly("No right.");
    }

    @Test
    void a_drained_holder_is_leaving_and_a_drained_standby_is_not() {
        assertThat(running()
                        .drained("a")
                        .reading(Situation.NOW, Departures.Scope.ALL_KEYS)
                        .hasLeavingHolder())
                .isTrue();
        assertThat(running()
                        .drained("b")
                        .reading(Situation.NOW, Departures.Scope.ALL_KEYS)
                        .hasLeavingHolder())
                .isFalse();
    }

    @Test
    void a_note_claims_no_takeover_and_demands_no_fix() {
        assertThat(settling().verdict().concerns().toString()).doesNotContain("takeover");
        assertThat(nothing().paused("relay").job(FAILED).verdict().concerns().toString())
                .contains("failed")
                .doesNotContain("Fix");
    }

    @Test
    void a_takeover_names_the_lost_node_the_successor_and_the_remaining_wait() {
        assertThat(whatOf(settling().openTerm("web-1").lasting(4).verdict()))
                .isEqualTo("web-1 is unreachable. a takes over within about 9 s.");
        assertThat(whatOf(expiring().standby("b").standby("c").silent("a").verdict()))
                .isEqualTo("a is unreachable. b or c takes over within about 27 s.");
        assertThat(whatOf(ended(OPEN, 0).standby("b").verdict()))
                .isEqualTo("a is unreachable. b takes over within about 14 s.");
        assertThat(whatOf(settling().openTerm("web-1").lasting(60).verdict()))
                .isEqualTo("web-1 is unreachable. a is taking over.");
    }

    @Test
    void without_a_ledger_the_earlier_reading_names_the_lost_node() {
        Situation taken = nothing().listed("b", State.HELD, OptionalLong.empty());
        Verdict during = next(taken, running().verdict());

        assertThat(whatOf(during)).isEqualTo("a is unreachable. b takes over within about 13 s.");
        assertThat(during.overall()).isEqualTo(Verdict.Overall.WELL);
        assertThat(during.headline()).isEqualTo("Takeover in progress");
        assertThat(whatOf(next(taken.standby("a"), during))).startsWith("a has lost the key.");
    }

    @Test
    void a_handover_is_no_takeover_and_a_reserved_run_lengthens_the_wait() {
        Situation moved =
                nothing().listed("b", State.HELD, OptionalLong.empty()).standby("a");

        assertThat(whatOf(next(moved, running().verdict()))).doesNotContain("unreachable", "lost");
        assertThat(whatOf(ended(STOPPED, 0).standby("b").verdict())).doesNotContain("unreachable");
        assertThat(whatOf(expiring().standby("b").reserved(RELAY, true, 1).verdict()))
                .endsWith("4 min 12 s.");
    }

    private static String whatOf(Verdict verdict) {
        return verdict.concerns().get(0).what();
    }

    @Test
    void a_timeout_names_the_commands_that_end_its_problem() {
        assertThat(running().job(TIMED_OUT).verdict().concerns().toString())
                .contains("Read the log", "time limit", "highlander start", "highlander acknowledge");
    }

    @Test
    void a_job_whose_run_outlasts_its_time_limit_is_not_told_to_get_one() {
        String advice = "give the job a time limit";
        Verdict unlimited = running().job("daily", true, 0, RUNNING).verdict();
        assertThat(unlimited.concerns().toString()).contains(advice);

        for (int hours : List.of(0, 5)) {
            Verdict limited = running().job("daily", true, hours, TIMED_OUT).verdict();
            assertThat(limited.overall()).isEqualTo(Verdict.Overall.PROBLEM);
            assertThat(limited.concerns().toString()).doesNotContain(advice);
        }
    }

    @Test
    void a_reading_is_outdated_by_a_new_holder_but_not_by_a_dead_one() {
        Reading vacant = nothing().reading(Situation.NOW, Departures.Scope.ALL_KEYS);
        Reading dying = expiring().reading(Situation.NOW, Departures.Scope.ALL_KEYS);
        Reading taken =
                nothing().listed("b", State.HELD, OptionalLong.of(2)).reading(Situation.NOW, Departures.Scope.ALL_KEYS);

        assertThat(vacant.missesHolderOf(taken.keys())).isTrue();
        assertThat(dying.missesHolderOf(taken.keys())).isTrue();
        assertThat(taken.missesHolderOf(taken.keys())).isFalse();
        assertThat(vacant.missesHolderOf(dying.keys())).isFalse();
    }

    @Test
    void the_remedy_for_two_crontabs_with_one_shared_key_names_the_option() {
        assertThat(nothing()
                        .agent("a", "1", READY)
                        .otherAgent(false)
                        .sharedKeyOn("z")
                        .verdict()
                        .concerns())
                .map(Concern::remedy)
                .singleElement()
                .asString()
                .contains("--same-machine");
    }

    @Test
    void a_job_that_is_overdue_while_its_node_settles_or_is_drained_is_not_to_be_forgotten() {
        for (Situation waiting : List.of(settling(), nothing().drained("a").standby("a"))) {
            assertThat(waiting.overdueJob().verdict().concerns())
                    .filteredOn(each -> each.what().contains("overdue"))
                    .singleElement()
                    .matches(each -> !each.remedy().contains("forget"));
        }
    }

    @Test
    void the_remedy_for_a_dead_standby_says_how_to_retire_it() {
        assertThat(running().deadAgent().verdict().concerns().get(0).remedy()).contains("forget --node b");
    }

    /** Not every refusal can be found without a real write. */
    @Test
    void the_remedy_for_a_dead_holder_names_refused_writes_before_it_advises_to_forget() {
        assertThat(ended(OPEN, 30).verdict().concerns().getFirst().remedy()).containsSubsequence("writes", "forget");
    }

    @Test
    void a_dead_agent_stays_among_the_nodes() {
        assertThat(running().deadAgent().standby("c").verdict().nodes())
                .contains(new NodeVerdict("b", NodeVerdict.Presence.GONE, Optional.empty()));
    }

    @Test
    void a_remedy_shows_its_command_with_the_real_name() {
        assertThat(commands(running().job(FAILED))).containsExactly("start relay", "acknowledge relay");
        assertThat(commands(running().agent("a", "1", READY).job(FAILED))).startsWith("logs relay --failed");
        assertThat(commands(running().job("daily", false, 5, RUNNING))).containsExactly("stop relay");
        assertThat(commands(ended(OPEN, 0))).containsExactly("forget relay");
        assertThat(commands(running().drained("b"))).containsExactly("undrain b", "forget --node b");
        assertThat(commands(nothing().paused("anna's job"))).containsExactly("resume 'anna'\\''s job'");
    }

    @Test
    void keys_share_a_concern_although_its_command_names_one_of_them() {
        Verdict verdict = nothing().paused("one").paused("two").verdict();

        assertThat(verdict.concerns()).singleElement().asString().contains("resume one");
        assertThat(verdict.only(Key.of("two")::equals).concerns().toString()).contains("resume two");
    }

    @Test
    void a_job_that_waits_for_a_dead_run_is_neither_to_be_forgotten_nor_stopped() {
        for (Situation late : List.of(settling().overdueJob(), settling().job("daily", true, 5, RUNNING))) {
            assertThat(commands(late.reserved(RELAY, true, 60))).containsOnly("unreserve relay --force");
        }
    }

    private static List<String> commands(Situation situation) {
        return Pattern.compile("highlander ([^\"]+)")
                .matcher(situation.verdict().concerns().toString())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    @Test
    void a_job_that_runs_again_is_not_told_to_run_now() {
        for (var outcome : List.of(FAILED, MISSED, UNKNOWN)) {
            Verdict idle = running().job(outcome).verdict();
            Verdict rerun = running().job(RUNNING, outcome).verdict();

            assertThat(idle.concerns().toString()).contains("run the job now");
            assertThat(rerun.concerns().toString()).doesNotContain("run the job now");
            assertThat(rerun.overall()).isEqualTo(idle.overall());
        }
    }

    @Test
    void a_paused_shared_key_that_waits_for_a_run_has_a_note_that_names_it() {
        Situation paused = running()
                .agent("a", "1", READY)
                .sharedKeyOn("a")
                .paused("shared")
                .lasting(600);
        assertThat(paused.verdict().overall()).isEqualTo(Verdict.Overall.WARNING);

        Verdict waiting = paused.job(RUNNING).verdict().only(Key.of("shared")::equals);
        assertThat(waiting.overall()).isEqualTo(Verdict.Overall.WELL);
        assertThat(waiting.pendingSince()).isEmpty();
        assertThat(waiting.concerns()).anyMatch(each -> each.remedy().contains("relay"));
    }

    @Test
    void a_check_waits_one_reading_after_a_takeover_for_the_dead_agent_to_be_replaced() {
        Verdict during = settling().deadAgent().verdict();
        Verdict begun = next(running().deadAgent(), during);
        Verdict replaced = next(running(), begun);

        assertThat(during.pendingSince()).contains(NOW);
        assertThat(begun.pendingSince()).contains(NOW);
        assertThat(replaced.pendingSince()).isEmpty();
        assertThat(replaced.overall()).isEqualTo(Verdict.Overall.WELL);
        assertThat(next(running().deadAgent(), begun).overall()).isEqualTo(Verdict.Overall.WARNING);
    }

    private static Verdict next(Situation situation, Verdict earlier) {
        return Verdict.of(situation.reading(NOW.plusSeconds(16), Departures.Scope.KEYS_OF_AGENTS), earlier);
    }

    @Test
    void the_key_of_a_frozen_agent_has_its_stored_name() {
        Situation frozen = nothing()
                .listed(Situation.NUMBER_OF_RELAY, "a", State.SILENT, OptionalLong.empty())
                .recorded(Key.of("other"));

        assertThat(frozen.verdict().keys()).extracting(KeyVerdict::key).containsExactly(Situation.NUMBER_OF_RELAY);
        assertThat(frozen.recorded(RELAY).verdict().keys())
                .extracting(KeyVerdict::key)
                .containsExactly(RELAY);
        assertThat(frozen.verdict().overall()).isEqualTo(Verdict.Overall.PROBLEM);
    }

    private static Situation looping(Situation situation) {
        List.of("a", "b", "c")
                .forEach(node -> situation.agent(node, "1", FAILING).trouble(node, LEAVES, false));
        return situation;
    }

    @Test
    void a_crash_loop_has_the_same_concern_in_each_phase() {
        assertThat(looping(nothing()).verdict().concerns())
                .hasSize(1)
                .isEqualTo(looping(settling()).verdict().concerns())
                .isEqualTo(looping(running()).verdict().concerns());
    }

    @Test
    void nodes_with_the_same_warning_share_a_concern() {
        assertThat(running()
                        .reports("b", "EVICTION")
                        .reports("a", "EVICTION")
                        .verdict()
                        .concerns())
                .map(Concern::what)
                .containsExactly("a, b: what");
    }

    @Test
    void the_headline_counts_the_listed_concerns_and_the_keys_that_share_one() {
        Situation twoKeysOfOneNode = nothing()
                .listed("a", KeyDirectory.State.SILENT, OptionalLong.of(1))
                .listed(Key.of("poller"), "a", KeyDirectory.State.SILENT, OptionalLong.of(2));
        Situation twoFindings = running().deadAgent().trouble("a", HAS, true);

        assertThat(twoKeysOfOneNode.otherAgent(true).verdict().headline()).isEqualTo("2 problems (2 keys affected)");
        assertThat(twoFindings.verdict().headline()).isEqualTo("1 problem, 1 warning");
        assertThat(running().job(FAILED).unsentNotice().verdict().headline()).isEqualTo("1 problem, 1 warning");
    }

    @Test
    void an_unknown_verdict_has_its_cause() {
        assertThat(running().outage().verdict().concerns()).map(Concern::remedy).containsExactly("the cause");
        assertThat(running().gap(Gap.Part.JOBS).verdict().concerns())
                .map(Concern::remedy)
                .containsExactly("the cause");
    }

    @Test
    void where_deaths_are_not_stored_the_headline_claims_less() {
        Verdict alive = Verdict.of(running().reading(NOW, Departures.Scope.NOTHING), Verdict.NONE);

        assertThat(alive.headline()).isNotEqualTo(running().verdict().headline());
        assertThat(Verdict.of(nothing().reading(NOW, Departures.Scope.NOTHING), alive)
                        .overall())
                .isEqualTo(Verdict.Overall.UNKNOWN);
    }

    @Test
    void an_open_page_drops_a_removed_job_that_never_ran() {
        Verdict unfit = nothing().agent("a", "1", UNFIT).verdict();

        assertThat(Verdict.of(nothing().reading(NOW, Departures.Scope.ALL_KEYS), unfit)
                        .keys())
                .isEmpty();
    }

    @Test
    void an_open_page_drops_a_key_whose_entry_was_deleted() {
        assertThat(Verdict.of(
                                nothing().reading(NOW, Departures.Scope.ALL_KEYS),
                                ended(STOPPED, 0).verdict())
                        .keys())
                .isEmpty();
    }

    @Test
    void a_key_that_an_answer_has_left_out_is_no_problem_and_delays_no_check() {
        Verdict verdict = nothing()
                .listed(Situation.NUMBER_OF_RELAY, "a", KeyDirectory.State.HELD, OptionalLong.empty())
                .gap(Gap.Part.KEYS)
                .silent("a")
                .lasting(121)
                .verdict();

        assertThat(verdict.overall()).isEqualTo(Verdict.Overall.UNKNOWN);
        assertThat(verdict.pendingSince()).isEmpty();
    }

    @Test
    void a_check_waits_only_for_a_takeover_that_is_not_late() {
        assertThat(List.of(
                        running(),
                        settling(),
                        settling().lasting(60),
                        settling().lasting(121)))
                .map(each -> each.verdict().pendingSince().orElse(null))
                .containsExactly(null, Situation.NOW, Situation.NOW, null);
    }

    @Test
    void standbys_are_unknown_unless_each_node_has_listed_all_its_keys() {
        assertThat(standbys(running())).isEmpty();
        assertThat(standbys(running().standby("b"))).contains(List.of("b"));
        assertThat(standbys(running().standby("b").says("c", false))).isEmpty();
    }

    @Test
    void a_job_has_the_standbys_of_its_shared_key() {
        ClaimsMessage.Claim waits = new ClaimsMessage.Claim(Key.of("shared"), Share.WAITS, "", false);

        assertThat(standbys(running().agent("b", "1", READY).says("b", true, waits)))
                .contains(List.of("b"));
    }

    private static Optional<List<String>> standbys(Situation situation) {
        return situation.verdict().keys().get(0).standbys();
    }
}
