package dev.highlander.cli.agent;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.highlander.cli.jobfile.JobDefinition;
import dev.highlander.internal.job.record.Notice;
import dev.highlander.internal.job.record.Suspicion;
import dev.highlander.internal.request.NodeNames;
import dev.highlander.internal.request.Sentences;
import dev.highlander.job.RunRecord;
import dev.highlander.lock.Key;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A mail about a job. Unlike cron's, it does not show the command, which may hold secrets. */
public record Mail(String subject, String facts) {
    /** The path is fixed, so that no variable chooses the program. */
    private static final String SENDMAIL = "/usr/sbin/sendmail";

    /** Mail programs refuse or damage control characters, and lines of 1000 bytes. A character has up to four bytes. */
    private static final Pattern UNSAFE = Pattern.compile("(?md)[\\p{Cntrl}&&[^\\t\\n]]|^.{240}");

    private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(76, new byte[] {'\n'});
    /** As many characters as always fit in one encoded word of a header. */
    private static final Pattern WORD = Pattern.compile("(?s).{1,9}");

    /** Stands for bytes that are not UTF-8. */
    private static final String UNREADABLE = "\uFFFD";

    /** Why this machine can't send the mail of {@code job}, as far as that is known without trying. */
    public static Optional<String> hindrance(JobDefinition job) {
        return job.audience().mailTo().isEmpty() || Files.isExecutable(Path.of(SENDMAIL))
                ? Optional.empty()
                : Optional.of(SENDMAIL + " is missing. Install a mail program that provides it.");
    }

    /** Without {@code -t}, sendmail takes no recipient from the text. With {@code -i}, a line with a dot does not end it. */
    static List<String> command(List<String> recipients) {
        return Stream.concat(
                        Stream.of("/bin/sh", "-c", "exec \"$@\" >&2", "highlander-mail", SENDMAIL, "-i"),
                        recipients.stream())
                .toList();
    }

    static Mail of(Key key, Notice notice, String remark) {
        RunRecord entry = notice.entry();
        String outcome = entry.outcome().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        String subject = key + " on " + entry.node() + ": " + outcome;
        return new Mail(
                subject,
                subject + (entry.detail().isEmpty() ? "" : " (" + entry.detail() + ")") + "\n" + occasion(entry)
                        + (notice.isFailure() && !notice.isGivenUp() ? " A retry is planned." : "") + remark);
    }

    static Mail of(Key key, String node, Suspicion suspicion) {
        Instant since = suspicion.since().truncatedTo(ChronoUnit.SECONDS);
        Instant tick = suspicion.tick().truncatedTo(ChronoUnit.SECONDS);
        return switch (suspicion.kind()) {
            case HANGS -> new Mail(key + " on " + node + ": hangs", """
                    The run that began at %1$s has not ended, and no later run can begin until it does.
                    This mail is repeated on each day on which the job skips a run because of it.
                    If this duration is normal, give the job a time-limit. Otherwise read its output, and end it:

                      highlander logs %2$s
                      highlander stop %2$s""".formatted(since, Sentences.word(key)));
            case OUTAGE -> new Mail(node + " can't use the lock service", """
                    %s was due at %s, but %s has been unable to use the lock service since %s.
                    None of its jobs runs, unless another agent has taken over. This agent sends no further mail about this outage.
                    The agent's log has the cause. After the repair, see which runs were missed:

                      highlander history""".formatted(key, tick, node, since));
            case OVERDUE -> new Mail(key + " on " + node + ": overdue", """
                    No agent has started the run that was due at %s, for example because all agents are drained. See why:

                      highlander status --key %s""".formatted(tick, Sentences.word(key)));
        };
    }

    static Mail ofMove(Key shared, String from, String node) {
        String to = NodeNames.machineOf(node);
        return new Mail(shared + " has moved from " + from + " to " + to, """
                The jobs of %1$s now run on %2$s. Files that they wrote on %3$s stay there.
                If a job needs such a file, rerun the job that writes it. Or, once an agent runs on %3$s, move the jobs back:

                  highlander move %4$s --to %5$s""".formatted(
                        shared, to, from, Sentences.word(shared), Sentences.word(from)));
    }

    /** Sendmail adds the sender and the date. An ordinary text is not encoded, because simple readers of mail decode nothing. */
    byte[] text(List<String> recipients, RunOutput.Copy output) {
        String body = body(output);
        boolean isEncoded = UNSAFE.matcher(body).find();
        return String.join(
                        "\n",
                        "To: " + String.join(",\n ", recipients),
                        "Subject: " + header("[highlander] " + subject),
                        "Auto-Submitted: auto-generated",
                        "MIME-Version: 1.0",
                        "Content-Type: text/plain; charset=UTF-8",
                        "Content-Transfer-Encoding: " + (isEncoded ? "base64" : "8bit"),
                        "",
                        isEncoded ? BASE64.encodeToString(body.getBytes(UTF_8)) + "\n" : body)
                .getBytes(UTF_8);
    }

    private String body(RunOutput.Copy output) {
        StringBuilder body = new StringBuilder(facts);
        String text = new String(output.bytes(), UTF_8);
        if (output.leftOut() > 0) {
            body.append("\nThe first " + output.leftOut() + " bytes of the output are left out.");
            text = text.replaceFirst("^" + UNREADABLE + "{1,3}", ""); // the copy may begin within a character
        }
        if (text.contains(UNREADABLE)) {
            body.append("\nParts of the output are not UTF-8, and appear as " + UNREADABLE
                    + ". If these are accents, give the job a locale with UTF-8, such as LANG=C.UTF-8.");
        }
        return body + "\n\n" + text + (text.isEmpty() || text.endsWith("\n") ? "" : "\n");
    }

    private static String occasion(RunRecord entry) {
        String tick = entry.tick().truncatedTo(ChronoUnit.SECONDS).toString();
        if (entry.byHand()) {
            return "Asked for by hand at " + tick + ".";
        }
        return entry.ticks() > 1
                ? entry.ticks() + " ticks from " + tick + "."
                : "Tick of " + tick + (entry.attempt() > 1 ? ", try " + entry.attempt() : "") + ".";
    }

    /** Encodes by RFC 2047 unless the text is plain. */
    private static String header(String text) {
        return text.matches("[ -~]{0,900}") && !text.contains("=?")
                ? text
                : WORD.matcher(text)
                        .results()
                        .map(word -> "=?UTF-8?B?"
                                + Base64.getEncoder()
                                        .encodeToString(word.group().getBytes(UTF_8)) + "?=")
                        .collect(Collectors.joining("\n "));
    }
}
