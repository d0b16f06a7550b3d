package dev.highlander.demo;

import dev.highlander.demo.Chapter.Kind;
import dev.highlander.demo.Paper.Ink;
import dev.highlander.drills.DrillException;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.judge.Report;
import dev.highlander.drills.judge.Takeover;
import dev.highlander.drills.judge.Verdict;
import dev.highlander.embedded.PostgresServer;
import dev.highlander.embedded.PostgresServerException;
import dev.highlander.lock.Lease;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The demo: a Postgres, the story on it, perhaps twice, the verdict. */
final class Demo {
    static final int GOOD = 0;
    static final int BAD = 1;
    static final int NOT_CARRIED_OUT = 2;

    private final Paper paper;
    private final Lease lease;
    private final List<Fault> story;
    private final boolean besideNaive;
    private final Belongings belongings = new Belongings();

    /** With {@code besideNaive} the story is told of a lock by hand first. */
    Demo(Paper paper, Lease lease, List<Fault> story, boolean besideNaive) {
        this.paper = paper;
        this.lease = lease;
        this.story = List.copyOf(story);
        this.besideNaive = besideNaive;
    }

    /** Returns the exit status. What was started is gone by then, and also if this JVM is told to end before. */
    int run() {
        AtomicBoolean over = new AtomicBoolean();
        AtomicBoolean interrupted = new AtomicBoolean();
        Thread hook = new Thread(
                () -> {
                    if (!over.get()) {
                        interrupted.set(true);
                        paper.text(Ink.PLAIN, "Interrupted. Stopping all processes of the demo.");
                        belongings.close();
                    }
                },
                "demo-interrupted");
        Runtime.getRuntime().addShutdownHook(hook);
        String problem;
        try {
            return tell();
        } catch (DrillException | PostgresServerException | IOException | UncheckedIOException e) {
            problem = e.getMessage();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            problem = e.getMessage();
        } finally {
            belongings.close();
            over.set(true);
        }
        if (!interrupted.get()) { // else that is why
            paper.text(Ink.BAD, "The demo could not run: " + problem);
        }
        return NOT_CARRIED_OUT;
    }

    private int tell() throws IOException, InterruptedException {
        paper.text(Ink.PLAIN, """
                Three nodes want to run one loop, and share a real Postgres. We cause %d %s, and check that two
                nodes never run the loop at once. The loop takes a step every 5 ms, and calls ensureHeld() before each.

                A node may keep working for one lease without an answer from the database. The lease here is %d s, to keep
                the demo short. The default is %d s, so your takeovers will take longer.
                Each start of the loop gets a higher number, its token, so a database can reject late writes of an old loop.

                A line with a bar counts the steps of the past second. If one node takes over from another within that
                second, both get a line, although they ran one after the other.
                """.formatted(
                        story.size(),
                        story.size() == 1 ? "fault" : "faults",
                        lease.length().toSeconds(),
                        Lease.DEFAULT.length().toSeconds()));
        paper.line(Ink.PLAIN, "Starting Postgres");
        PostgresServer server = belongings.keep(PostgresServer.start(18));
        Path logs = belongings.keep(Files.createTempDirectory("highlander-demo-"));
        paper.line(Ink.PLAIN, server + " is up. Starting three nodes, each in its own JVM");
        return besideNaive ? contrast(server, logs) : conclude(tell(Kind.HIGHLANDER, server, logs), Optional.empty());
    }

    private int contrast(PostgresServer server, Path logs) throws InterruptedException {
        paper.text(Ink.LOUD, """

                First without Highlander: each node waits in pg_advisory_lock, and then runs the loop.
                If the old node goes on after a fault, the demo kills it, because nothing else would stop it.
                """);
        Verdict naive = tell(Kind.BY_HAND, server, logs);
        paper.text(Ink.LOUD, """

                Now the same loop and the same faults, with Highlander.
                """);
        int status = conclude(tell(Kind.HIGHLANDER, server, logs), Optional.of(naive));
        if (naive.overlaps().isEmpty()) {
            paper.text(
                    Ink.BAD, "The plain lock never ran two loops at once either, so this comparison proves nothing.");
            return BAD;
        }
        return status;
    }

    private Verdict tell(Kind kind, PostgresServer server, Path logs) throws InterruptedException {
        Chapter chapter = new Chapter(server, lease, story, new Narrator(paper));
        return chapter.tell(kind, logs.resolve(kind.name().toLowerCase(Locale.ROOT)), belongings);
    }

    private int conclude(Verdict verdict, Optional<Verdict> naive) {
        boolean allTakenOver =
                verdict.takeovers().stream().filter(Takeover::hit).count() == story.size()
                        && verdict.takeovers().stream()
                                .allMatch(t -> t.took().isPresent() || t.fault().mayBeSurvived());
        paper.text(Ink.PLAIN, Summary.of(verdict, naive));
        if (!verdict.strays().isEmpty()) {
            paper.text(
                    Ink.PLAIN,
                    "A frozen node finished one step after it woke up. A database can reject such a step by its old token.");
        }
        if (verdict.good() && allTakenOver) {
            paper.text(
                    Ink.LOUD, "The loop never ran on two nodes at once, and it was running again after every fault.");
            return GOOD;
        }
        paper.text(
                Ink.BAD,
                verdict.good()
                        ? "The demo has failed: a fault missed the active node, or no node took over."
                        : "The demo has failed: an old loop ran beside a new one. " + Report.sentence(verdict));
        return BAD;
    }
}
