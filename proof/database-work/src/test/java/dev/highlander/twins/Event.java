package dev.highlander.twins;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A line by which an application tells the drill about its work. The detail of {@link Kind#BILLED} is the order. */
record Event(Kind kind, Work work, long epochMillis, String detail) {
    enum Kind {
        AWAITS_FAULT,
        BILLED,
        FAILED
    }

    private static final Pattern LINE = Pattern.compile("EVENT (\\w+) (\\w+) (\\d{13}) (.+)");

    static void print(Kind kind, Work work, Object detail) {
        System.out.println("EVENT " + kind + " " + work + " " + System.currentTimeMillis() + " " + detail);
    }

    static Optional<Event> parse(String line) {
        return Optional.of(LINE.matcher(line))
                .filter(Matcher::matches)
                .map(parts -> new Event(
                        Kind.valueOf(parts.group(1)),
                        Work.valueOf(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        parts.group(4)));
    }
}
