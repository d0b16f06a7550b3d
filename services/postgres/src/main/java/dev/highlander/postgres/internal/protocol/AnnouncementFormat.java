package dev.highlander.postgres.internal.protocol;

import dev.highlander.postgres.Announcement;
import dev.highlander.postgres.ListenAddress;
import dev.highlander.postgres.RunId;
import org.jspecify.annotations.Nullable;

/** Writes and reads an {@link Announcement} as two words of a message. */
public final class AnnouncementFormat {
    /** The latest result, because a node repeats the same words for thousands of keys. */
    private static volatile @Nullable Read latest;

    private record Read(String run, String at, Announcement read) {}

    private AnnouncementFormat() {}

    public static String wire(Announcement announcement) {
        return announcement.run().hex() + " " + announcement.at();
    }

    /** Reads the words of {@link #wire}; returns null for anything else. */
    static @Nullable Announcement parse(String run, String at) {
        Read before = latest;
        if (before != null && before.run.equals(run) && before.at.equals(at)) {
            return before.read;
        }
        try {
            Announcement read = new Announcement(RunId.parse(run), ListenAddress.parse(at));
            latest = new Read(run, at, read);
            return read;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
