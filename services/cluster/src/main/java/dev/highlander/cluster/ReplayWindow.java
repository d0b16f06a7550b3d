package dev.highlander.cluster;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Recognises messages that were recorded and are played back.
 *
 * <p>A message that is far behind the latest one of its sender counts as a replay, too. If such a message was genuine, the layers
 * above send it again.
 */
final class ReplayWindow {
    /** How far behind the latest message another one may be. */
    static final int SPAN = 8192;

    /** The most senders that are remembered. The one that was silent for longest is forgotten first. */
    static final int MAX_SENDERS = 1024;

    private static final class Heard {
        private long latest = -1;
        /** The latest numbers that were received, each modulo {@link #SPAN}. */
        private final BitSet recent = new BitSet(SPAN);
    }

    private final Map<Long, Heard> processes = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Long, Heard> eldest) {
            return size() > MAX_SENDERS;
        }
    };

    /** {@code process} is the random part of a message's nonce, and {@code number} is its counter. */
    synchronized boolean recordIfNew(long process, long number) {
        Heard heard = processes.computeIfAbsent(process, _ -> new Heard());
        if (number <= heard.latest - SPAN) {
            return false;
        }
        for (long next = Math.max(heard.latest + 1, number - SPAN + 1); next <= number; next++) {
            heard.recent.clear((int) (next % SPAN));
        }
        heard.latest = Math.max(heard.latest, number);
        int place = (int) (number % SPAN);
        boolean isNew = !heard.recent.get(place);
        heard.recent.set(place);
        return isNew;
    }
}
