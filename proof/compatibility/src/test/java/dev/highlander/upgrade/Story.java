package dev.highlander.upgrade;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** What the processes of one test write, for whoever waits for a line or has to find out what went wrong. */
final class Story {
    /** A job writes this when another copy of it runs. */
    static final String TWO_COPIES = "TWO COPIES";

    /** The last line of each process. */
    static final String ENDED = "- ended -";

    private static final long TIMEOUT_SECONDS = 300;

    private final long begin = System.nanoTime();
    private final List<Line> lines = new ArrayList<>();
    private final Set<String> ended = new HashSet<>();

    private record Line(long millis, String process, String text) {
        @Override
        public String toString() {
            return String.format("%8.3f %s: %s", millis / 1000.0, process, text);
        }
    }

    /** Returns a name for a new process that no ended one has. */
    synchronized String begin(String process) {
        return ended.contains(process) ? begin(process + "'") : process;
    }

    synchronized void add(String process, String text) {
        lines.add(new Line(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin), process, text));
        notifyAll();
    }

    synchronized void end(String process) {
        add(process, ENDED);
        ended.add(process);
    }

    /** Waits for {@code number} lines of a process that match the regular expression, and returns the last. Fails once two copies ran. */
    synchronized String await(String process, String expression, int number) throws InterruptedException {
        Pattern pattern = Pattern.compile(expression);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            if (lines.stream().anyMatch(line -> line.text.contains(TWO_COPIES))) {
                throw new AssertionError("The versions do not exclude each other." + this);
            }
            int found = 0;
            for (Line line : lines) {
                if (line.process.equals(process) && pattern.matcher(line.text).find() && ++found == number) {
                    return line.text;
                }
            }
            long left = deadline - System.nanoTime();
            if (left <= 0 || ended.contains(process)) {
                throw new AssertionError(process + (left <= 0 ? " does not write \"" : " ended before it wrote \"")
                        + expression + "\"." + this);
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
    }

    synchronized List<String> said(String process, String words) {
        return lines.stream()
                .filter(line -> line.process.equals(process) && line.text.startsWith(words))
                .map(line -> line.text.substring(words.length()))
                .toList();
    }

    /** All lines, with the seconds since the beginning. */
    @Override
    public synchronized String toString() {
        StringBuilder text = new StringBuilder();
        lines.forEach(line -> text.append('\n').append(line));
        return text.toString();
    }
}
