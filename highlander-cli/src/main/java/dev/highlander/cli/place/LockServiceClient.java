package dev.highlander.cli.place;

import dev.highlander.Receipt;
import dev.highlander.Request;
import dev.highlander.cli.input.ExitStatus;
import dev.highlander.cli.input.FailedException;
import dev.highlander.cli.log.Narrator;
import dev.highlander.internal.access.DatabaseAccess;
import dev.highlander.internal.job.record.LastOutput;
import dev.highlander.internal.job.request.History;
import dev.highlander.internal.job.request.Requests;
import dev.highlander.internal.request.DrainNowRequest;
import dev.highlander.internal.request.KeyList;
import dev.highlander.internal.status.StatusReader;
import dev.highlander.internal.verdict.NamespaceReader;
import dev.highlander.internal.verdict.Reading;
import dev.highlander.internal.verdict.Verdict;
import dev.highlander.job.JobStatus;
import dev.highlander.lock.Condition;
import dev.highlander.lock.Key;
import dev.highlander.lock.KeyDirectory.Entry;
import dev.highlander.lock.Lease;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.Locks;
import dev.highlander.lock.LocksUnavailableException;
import dev.highlander.lock.Namespace;
import dev.highlander.lock.Node;
import dev.highlander.spi.Access;
import dev.highlander.spi.Explanation;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockService.Visit;
import dev.highlander.spi.OutputStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The lock service that the options name. Each of its failures becomes a {@link FailedException} with an exit status. */
public final class LockServiceClient {
    /** Peers find each other within this time, if there are any. */
    private static final Duration BRIEF = Duration.ofSeconds(1);

    private final String kind;
    private final Namespace namespace;
    private final LockService service;
    private final Drivers drivers;

    /** A call that contacts the lock service. */
    interface Call<T> {
        T call() throws InterruptedException;
    }

    public interface Question<T> {
        T ask(Access access) throws InterruptedException;
    }

    LockServiceClient(String kind, Namespace namespace, LockService service, Drivers drivers) {
        this.kind = kind;
        this.namespace = namespace;
        this.service = service;
        this.drivers = drivers;
    }

    /** Returns the lease that the options give, or else the lock service's default. */
    public Lease lease(NodeOptions how) {
        return how.lease().orElse(service.defaultLease());
    }

    boolean usesLease(NodeOptions how) {
        return translated(() -> service.guarantee(lease(how))).lease().isPresent();
    }

    public boolean isPeerToPeer() {
        return service.isPeerToPeer();
    }

    /** Connects a node. Does not throw if the lock service is unreachable. */
    public Locks open(Node node, Lease lease) {
        drivers.loadJdbcDriver();
        try {
            return service.open(node, lease);
        } catch (IllegalArgumentException e) {
            throw FailedException.usage(e);
        } catch (IllegalStateException e) {
            if (!(e.getCause() instanceof IOException)) {
                throw e;
            }
            throw new FailedException(ExitStatus.SYSTEM, String.valueOf(e.getMessage())); // as for a port that is taken
        }
    }

    /**
     * Returns a text that distinguishes this key from all other keys on this machine. The text includes the directory of lock
     * files, so a command that runs under another directory is never killed as a leftover.
     */
    public String scope(Key key, Locks locks) {
        String place = locks instanceof LocalLocks files ? "files " + identity(files.directory()) : kind;
        return place + "\n" + namespace + "\n" + key.normal();
    }

    /** Identifies a directory by its device and inode if possible, because different containers may use the same path. */
    private static String identity(Path directory) {
        try {
            Object number =
                    Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
            return number == null ? directory.toString() : number.toString();
        } catch (IOException _) {
            return directory.toString();
        }
    }

    /** Tells the user that a peer is still looking for other nodes. Otherwise its first wait would look like a fault. */
    public void tellWait(Locks opened, Narrator narrator) {
        if (service.isPeerToPeer()) {
            narrator.after(BRIEF, () -> {
                if (opened.condition().equals(Condition.connecting())) {
                    narrator.info("looking for other nodes of the cluster, for some seconds");
                }
            });
        }
    }

    /** Puts the guarantee into words. {@code connected} is an open connection, which may add facts that the options lack. */
    public Explanation explain(Lease lease, Explanation.Stop stop, Optional<Locks> connected) {
        return translated(() -> service.explain(lease, stop, connected));
    }

    /** The tables of terms and runs, which only Postgres has. */
    public Optional<Ledger> ledger() {
        return Ledger.of(service);
    }

    /** Lets {@code visit} exchange messages with the nodes. */
    public <T> T talk(Visit<T> visit) {
        return ask(access -> access.withMessages(visit));
    }

    /** Like {@code talk}, but returns {@code otherwise} if the lock service carries no messages. */
    public <T> T talkOr(T otherwise, Visit<T> visit) {
        return ask(access -> {
            try {
                return access.withMessages(visit);
            } catch (UnsupportedOperationException _) {
                return otherwise;
            }
        });
    }

    /** Sends an operator's request, and waits for its effect. A drain that {@code hurries} does not wait for the runs of jobs. */
    public Receipt request(Request request, String asker, boolean hurries) {
        return ask(access -> Requests.send(
                request,
                access,
                List.of(),
                asker,
                nodes -> hurries ? DrainNowRequest.repeat(nodes, request.name()) : () -> {}));
    }

    /** Finds the entry of {@code key}, if a node holds it. Postgres shows only a key's number if its holder does not answer. */
    public Optional<Entry> held(Key key, Consumer<String> gaps) {
        return ask(access -> StatusReader.corrected(KeyList.read(access.keys(), false), access, gaps).stream()
                .filter(entry -> entry.holder().isPresent() && access.keys().isListedAs(key, entry.key()))
                .findFirst());
    }

    /** Reads the jobs from the store, and from the nodes that store nothing. */
    public History history() {
        return ask(access -> History.read(access, List.of()));
    }

    /** Checks the open runs of {@code jobs} as {@code status} does. If that fails, the records stay as they are. */
    public List<JobStatus> withCheckedRuns(List<JobStatus> jobs, Consumer<String> gaps) {
        if (jobs.stream().allMatch(job -> job.running().isEmpty())) {
            return jobs;
        }
        try {
            Verdict verdict = Verdict.of(ask(access -> reading(access, false)), Verdict.NONE);
            return verdict.shown(jobs);
        } catch (FailedException e) {
            gaps.accept("It is unknown whether the unfinished runs are still running. " + e.getMessage());
            return jobs;
        }
    }

    /** Reads all that {@code status} shows. If it does so {@code quickly}, a slow holder may be shown as silent. */
    public static Reading reading(Access access, boolean quickly) {
        return translated(() -> NamespaceReader.read(access, quickly, Optional.empty(), List.of()));
    }

    /** Reads the last output of an agent's job. Empty if none is stored. Fails if this role may not read output. */
    public Optional<LastOutput> output(Key key) {
        if (service.isPeerToPeer()) { // it stores nothing, and a visit takes seconds
            return Optional.empty();
        }
        return ask(access -> access.withJobRecords(
                records -> OutputStore.beside(records).flatMap(store -> LastOutput.read(store, key))));
    }

    /** Opens an access for a caller that polls, so that its readings share their connections. The caller closes it. */
    public Access visit() {
        drivers.loadJdbcDriver();
        return translated(service::visit);
    }

    /** Asks through an access that has a connection only while it uses that connection. */
    public <T> T ask(Question<T> question) {
        drivers.loadJdbcDriver();
        try (Access access = translated(() -> DatabaseAccess.once(service))) {
            return translated(() -> question.ask(access));
        }
    }

    static <T> T translated(Call<T> call) {
        try {
            return call.call();
        } catch (LocksUnavailableException e) {
            throw new FailedException(ExitStatus.UNAVAILABLE, String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw FailedException.usage(e);
        } catch (UnsupportedOperationException e) {
            throw FailedException.usage(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            throw new IllegalStateException("This thread was interrupted unexpectedly.", e);
        }
    }

    @Override
    public String toString() {
        return service.toString();
    }
}
