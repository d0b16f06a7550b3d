package dev.highlander.cli.agent;

import dev.highlander.cli.agent.NoticeSender.Channel;
import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Suspicion;
import dev.highlander.job.Run;
import dev.highlander.job.RunRecord;
import dev.highlander.job.RunRecord.Outcome;
import dev.highlander.lock.Key;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.annotation.concurrent.GuardedBy;
import org.jspecify.annotations.Nullable;

/** Turns the outcomes and suspicions of one job into mails and runs of {@code on-failure}. */
final class JobNotices {
    /** The script's output goes to the agent's log. */
    private static final String SHELL = "exec >&2; eval \"$1\"";

    private static final CompletableFuture<RunOutput.Copy> NO_OUTPUT =
            CompletableFuture.completedFuture(RunOutput.Copy.EMPTY);

    private final JobDefinition job;
    private final String node;
    private final NoticeSender sender;
    private final ZoneId zone;
    private final SilentFailures silent;

    @GuardedBy("this")
    private @Nullable RunOutput present;
    /** The runs that may still need a notice: at most one of a tick, and one by hand, which may come before that tick's retry. */
    @GuardedBy("this")
    private final Map<Try, CompletableFuture<RunOutput.Copy>> outputs = new HashMap<>();

    private record Try(Instant tick, int attempt, boolean byHand) {}

    /** Starts the programs that deliver notices. */
    interface Programs {
        Process startNotice(List<String> words, Map<String, String> facts, byte[] input) throws IOException;

        Process startMail(List<String> words, byte[] text) throws IOException;
    }

    JobNotices(JobDefinition job, String node, NoticeSender sender) {
        this.node = node;
        this.zone = job.timing().map(JobDefinition.Timing::zone).orElse(ZoneOffset.UTC);
        this.silent = new SilentFailures(zone);
        this.job = job;
        this.sender = sender;
    }

    /** Returns the stream for the output of a run that starts. */
    synchronized OutputStream copied(OutputStream output) {
        if (job.audience().isEmpty()) {
            return output;
        }
        present = new RunOutput(output);
        return present;
    }

    synchronized void ended(Run run) {
        if (present != null) {
            outputs.keySet().removeIf(earlier -> earlier.byHand == run.isByHand());
            outputs.put(new Try(run.tick(), run.attempt(), run.isByHand()), present.finish());
            present = null;
        }
    }

    void give(Notice notice, Programs programs) {
        CompletableFuture<RunOutput.Copy> output = outputOf(notice);
        JobDefinition.Audience audience = job.audience();
        boolean mailsOutput =
                !audience.mailsOnlyFailures() && notice.entry().began().isPresent();
        if (notice.isNew() && !audience.mailTo().isEmpty() && (isBadNews(notice) || mailsOutput)) {
            sender.send(Channel.mailOf(job.key()), () -> mail(notice, output.join(), programs));
        }
        if (notice.isGivenUp() && audience.onFailure().isPresent()) {
            List<String> words = List.of(
                    "/bin/sh",
                    "-c",
                    SHELL,
                    "highlander-on-failure",
                    audience.onFailure().get());
            sender.send(
                    Channel.scriptOf(job.key()),
                    () -> Optional.of(programs.startNotice(
                            words, facts(notice.entry()), output.join().bytes())));
        }
    }

    private static boolean isBadNews(Notice notice) {
        return notice.isFailure() || notice.entry().outcome() == Outcome.UNKNOWN;
    }

    void give(Suspicion suspicion, Programs programs) {
        List<String> to = job.audience().mailTo();
        List<String> untold = switch (suspicion.kind()) {
            case OUTAGE -> sender.untold(to, suspicion.kind(), suspicion.since()); // once for all jobs
            case HANGS ->
                sender.untold(
                        to,
                        List.of(suspicion.kind(), job.key()),
                        List.of(suspicion.since(), LocalDate.ofInstant(suspicion.tick(), zone)));
            case OVERDUE -> to;
        };
        send(Mail.of(job.key(), node, suspicion), untold, programs);
    }

    void moved(String from, long token, Programs programs) {
        Key shared = job.sameMachine().orElseThrow();
        send(Mail.ofMove(shared, from, node), sender.untold(job.audience().mailTo(), shared, token), programs);
    }

    private void send(Mail mail, List<String> to, Programs programs) {
        if (!to.isEmpty()) {
            sender.send(
                    Channel.mailOf(job.key()),
                    () -> Optional.of(programs.startMail(Mail.command(to), mail.text(to, RunOutput.Copy.EMPTY))));
        }
    }

    private synchronized CompletableFuture<RunOutput.Copy> outputOf(Notice notice) {
        Try run = new Try(
                notice.entry().tick(), notice.entry().attempt(), notice.entry().byHand());
        CompletableFuture<RunOutput.Copy> output = outputs.getOrDefault(run, NO_OUTPUT);
        if (notice.isGivenUp() || !notice.isFailure()) {
            outputs.remove(run);
        }
        return output;
    }

    private Optional<Process> mail(Notice notice, RunOutput.Copy output, Programs programs) throws IOException {
        boolean isSilent = output.bytes().length == 0;
        boolean isLimited = isSilent
                && notice.entry().outcome() == Outcome.FAILED
                && !job.audience().mailsOnlyFailures();
        if (isLimited ? silent.leavesOut(notice) : isSilent && !isBadNews(notice)) {
            return Optional.empty();
        }
        List<String> to = job.audience().mailTo();
        Mail mail = Mail.of(job.key(), notice, isLimited ? silent.remark(notice) : "");
        Process sendmail = programs.startMail(Mail.command(to), mail.text(to, output));
        if (isLimited) {
            silent.mailed(notice, () -> !sendmail.isAlive() && sendmail.exitValue() == 0);
        }
        return Optional.of(sendmail);
    }

    private Map<String, String> facts(RunRecord entry) {
        return Map.of(
                "HIGHLANDER_KEY", job.key().toString(),
                "HIGHLANDER_NODE", entry.node(),
                "HIGHLANDER_TICK", entry.tick().truncatedTo(ChronoUnit.SECONDS).toString(),
                "HIGHLANDER_TICKS", Long.toString(entry.ticks()),
                "HIGHLANDER_ATTEMPT", Integer.toString(entry.attempt()),
                "HIGHLANDER_OUTCOME", entry.outcome().name().toLowerCase(Locale.ROOT),
                "HIGHLANDER_DETAIL", entry.detail());
    }
}
