package dev.highlander.cli.place;

import dev.highlander.Standstill;
import dev.highlander.Status;
import dev.highlander.cli.report.JobFiles;
import dev.highlander.cli.report.Listing;
import dev.highlander.cli.report.StatusSource.Look;
import dev.highlander.cli.report.StatusSource.Row;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.request.ClaimsMessage;
import dev.highlander.internal.request.DirectorySnapshot;
import dev.highlander.internal.request.LivingNodes;
import dev.highlander.internal.request.Requester;
import dev.highlander.internal.request.Sentences;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.page.internal.Picture;
import dev.highlander.page.internal.Source;
import dev.highlander.spi.Access;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads all that {@code highlander status} shows. A part that can't be read becomes a gap, so that the other parts are still shown. */
final class Overview {
    private static final int MOST_CALLS = 3;

    private final Access access;
    private final KeyDirectory directory;
    private final StatusReader reader;
    private final Status status;
    private final Optional<Key> only;
    private final List<String> gaps;
    private Optional<LivingNodes> polled = Optional.empty();
    private List<ClaimsMessage> claims = List.of();
    private boolean storesRuns;

    Overview(Access access, boolean quickly, Optional<Key> only) throws InterruptedException {
        this.access = access;
        this.directory = access.keys();
        this.reader = StatusReader.read(access, quickly);
        this.status = reader.status();
        this.only = only;
        this.gaps = new ArrayList<>(status.gaps());
    }

    /** The keys and the standstills. With a key, all drains are still shown: each drained node may be a standby of that key. */
    Look keys() {
        return new Look(rows(status.keys()), standstills(), gaps);
    }

    private List<Row> rows(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> only.isEmpty() || directory.isListedAs(only.get(), entry.key()))
                .map(Row::of)
                .toList();
    }

    private List<Standstill> standstills() {
        return status.standstills().stream()
                .filter(each -> only.isEmpty()
                        || each.kind() == Standstill.Kind.NODE
                        || Key.parse(each.name()).normal().equals(only.get().normal()))
                .toList();
    }

    /** Adds the jobs and the agents. Where asking the nodes takes seconds and a right to write, they are asked only if agents exist. */
    Look all() throws InterruptedException {
        return all(List.of());
    }

    /** With {@code further} questions, the nodes are always asked. */
    private Look all(List<String> further) throws InterruptedException {
        Optional<History> history = Optional.empty();
        JobFiles files = JobFiles.NONE;
        try {
            history = Optional.of(History.readStored(access));
        } catch (LocksUnavailableException | UnsupportedOperationException e) {
            add("The jobs can't be read. " + e.getMessage());
        }
        boolean asksFreely = !access.storesAllRequests();
        try {
            if (asksFreely
                    || !further.isEmpty()
                    || history.filter(History::hasAgents).isPresent()) {
                DirectorySnapshot snapshot = reader.snapshot();
                List<Listing> listings =
                        Requester.with(access, "", requester -> listings(requester, snapshot, further));
                files = JobFiles.of(listings, held(), only);
                if (listings.isEmpty()
                        && held().isEmpty()
                        && history.filter(History::hasAgents).isPresent()) {
                    add("No agent answers. If none is running, their jobs do not run either.");
                }
                if (asksFreely && history.isPresent() && lacksRecords(history.get(), files)) {
                    history = Optional.of(History.read(access, List.of(), Optional.of(snapshot)));
                }
            }
        } catch (UnsupportedOperationException e) {
            // The lock service carries no messages.
        } catch (LocksUnavailableException e) {
            add("The nodes can't be asked for their jobs. " + e.getMessage());
        }
        storesRuns = history.filter(History::stored).isPresent();
        history = history.map(all -> all.only(only, Optional.empty()));
        history.ifPresent(selected -> selected.gaps().forEach(this::add));
        List<JobStatus> jobs = history.map(History::jobs).orElse(List.of()).stream()
                .filter(job -> !History.isRemoved(job))
                .toList();
        List<Row> rows = files.rows(rows(named(files)), status.standstills(), jobs, !asksFreely);
        return new Look(rows, standstills(), List.copyOf(gaps), jobs, files);
    }

    Source.Reading reading() throws InterruptedException {
        Look look = all(List.of(ClaimsMessage.QUESTION));
        Map<Key, Source.Declared> declared = new HashMap<>();
        List<JobStatus> jobs = new ArrayList<>(look.jobs());
        Set<Key> recorded = jobs.stream().map(job -> job.key().normal()).collect(Collectors.toSet());
        for (JobFiles.Job job : look.files().jobs()) {
            Key key = Key.parse(job.key());
            List<String> findings = JobFiles.findings(job).stream()
                    .map(finding -> Character.toUpperCase(finding.charAt(0)) + finding.substring(1) + ".")
                    .toList();
            declared.put(
                    key,
                    new Source.Declared(
                            Picture.State.valueOf(
                                    job.state(status.standstills()).toUpperCase(Locale.ROOT)),
                            findings));
            if (!recorded.contains(key.normal())) {
                job.versions().get(0).schedule().ifPresent(schedule -> jobs.add(withoutRecord(key, schedule)));
            }
        }
        List<String> refusing = look.files().agents().stream()
                .filter(JobFiles.Agent::refused)
                .map(JobFiles.Agent::node)
                .toList();
        Status whole = new Status(status.keys(), status.standstills(), look.gaps());
        return new Source.Reading(
                whole,
                jobs,
                storesRuns,
                declared,
                polled.isPresent() ? polled.get() : reader.livingNodes(),
                claims,
                refusing);
    }

    /** A job has no record until an agent has held its key. */
    private static JobStatus withoutRecord(Key key, String schedule) {
        Optional<Instant> none = Optional.empty();
        return new JobStatus(
                key, key.toString(), schedule, none, none, none, false, false, Optional.empty(), List.of(), Map.of());
    }

    private List<Listing> listings(Requester requester, DirectorySnapshot snapshot, List<String> further)
            throws InterruptedException {
        for (int calls = 1; ; calls++) {
            String call = UUID.randomUUID().toString();
            List<String> questions = Stream.concat(Stream.of(Listing.question(call)), further.stream())
                    .toList();
            Requester.Poll poll = requester.poll(questions, snapshot, Optional.empty());
            Listing.Answers answers = Listing.answersTo(call, poll.texts());
            if (answers.isWhole() || calls == MOST_CALLS) {
                List<String> silent = new ArrayList<>(poll.nodes().silent());
                answers.listings().forEach(listing -> silent.remove(listing.node()));
                polled = Optional.of(new LivingNodes(
                        poll.nodes().living(), silent, poll.nodes().hindered()));
                claims = ClaimsMessage.in(poll.texts());
                Sentences.silence(silent).ifPresent(this::add);
                if (!answers.isWhole()) {
                    add("The jobs of an agent have arrived only in part, and are left out. Ask again.");
                }
                return answers.listings();
            }
        }
    }

    private Set<Key> held() {
        return status.keys().stream()
                .filter(entry -> entry.holder().isPresent())
                .map(entry -> entry.key().normal())
                .collect(Collectors.toSet());
    }

    /** On Postgres without a ledger, one application may store its records while another does not. */
    private boolean lacksRecords(History history, JobFiles files) {
        Set<Key> stored = history.jobs().stream()
                .filter(job -> !History.isRemoved(job))
                .map(job -> job.key().normal())
                .collect(Collectors.toSet());
        return !history.stored()
                || (!reader.hasNotes() && (stored.isEmpty() || !stored.containsAll(held())))
                || files.jobs().stream()
                        .anyMatch(job -> job.isScheduled()
                                && !stored.contains(Key.parse(job.key()).normal()));
    }

    /** Gives the keys of silent holders their names, because Postgres lists them by number. */
    private List<Entry> named(JobFiles files) {
        List<Key> known = files.jobs().stream().map(job -> Key.parse(job.key())).toList();
        return status.keys().stream()
                .map(entry -> entry.state() != KeyDirectory.State.SILENT
                        ? entry
                        : known.stream()
                                .filter(key -> directory.isListedAs(key, entry.key()))
                                .findFirst()
                                .map(key -> new Entry(key, entry.state(), entry.holder(), entry.waiting()))
                                .orElse(entry))
                .toList();
    }

    /** Each roll call finds the same silent nodes, and one line about them is enough. */
    private void add(String gap) {
        if (!reader.covers(gap) && !gaps.contains(gap)) {
            gaps.add(gap);
        }
    }
}
