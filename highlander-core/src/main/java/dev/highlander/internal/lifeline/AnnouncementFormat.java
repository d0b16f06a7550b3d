package dev.highlander.internal.lifeline;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes and reads an {@link Announcement} as two words. A comma separates the announcements of several processes. */
public final class AnnouncementFormat {
    /** The latest result, because a node repeats the same words for thousands of keys. */
    private static volatile @Nullable Read latest;

    private record Read(String run, String at, Announcement read) {}

    private AnnouncementFormat() {}

    public static String wire(Announcement announcement) {
        Announcement guarded = announcement.guarded();
        return announcement.process().hex() + " " + announcement.at() + (guarded == null ? "" : "," + wire(guarded));
    }

    /** Reads the words of one process; returns null for anything else. */
    public static @Nullable Announcement parse(String run, String at) {
        Read before = latest;
        if (before != null && before.run.equals(run) && before.at.equals(at)) {
            return before.read;
        }
        try {
            Announcement read = new Announcement(ProcessInstanceId.parse(run), ListenAddress.parse(at));
            latest = new Read(run, at, read);
            return read;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** Reads a process, or a guard with its node; returns null for anything else. */
    public static @Nullable Announcement parseAsOne(String text) {
        List<Announcement> all = parseAll(text);
        return switch (all.size()) {
            case 1 -> all.get(0);
            case 2 -> new Announcement(all.get(0).process(), all.get(0).at(), all.get(1));
            default -> null;
        };
    }

    /** Reads all processes of a text. Returns none if one is unreadable, because the death of the others would prove nothing. */
    public static List<Announcement> parseAll(String text) {
        List<Announcement> all = new ArrayList<>();
        for (String process : text.split(",", -1)) {
            String[] words = process.split(" ", -1);
            Announcement read = words.length == 2 ? parse(words[0], words[1]) : null;
            if (read == null) {
                return List.of();
            }
            all.add(read);
        }
        return List.copyOf(all);
    }
}
