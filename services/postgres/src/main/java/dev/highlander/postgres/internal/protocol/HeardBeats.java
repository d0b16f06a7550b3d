package dev.highlander.postgres.internal.protocol;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The standby's side of rule 10: when each session that announces its checks was last heard. */
final class HeardBeats {
    /** The most sessions that are remembered. A session that ends says nothing, so the longest silent one is dropped. */
    static final int MEMORY = 1000;

    /** The announcements of one session, from a {@code run} that promises them until its {@code quiet}. */
    static final class Series {
        /** The receipt of the last {@code run} or {@code beat}. */
        long heardAt;
        /** Whether there may be later checks that this node does not know of. */
        boolean isOver;
    }

    /** By backend, the longest silent first. A new session with a reused number can only delay or end the old one's series. */
    private final Map<Integer, Series> open = new LinkedHashMap<>();

    /** A {@code run} has promised announcements. It does not revive the terms of a series that is over. */
    Series run(int backend, long now) {
        Series known = open.remove(backend);
        Series series = known == null ? new Series() : known;
        series.heardAt = now;
        open.put(backend, series);
        if (open.size() > MEMORY) {
            Iterator<Series> all = open.values().iterator();
            all.next().isOver = true;
            all.remove();
        }
        return series;
    }

    void beat(int backend, long now) {
        if (open.containsKey(backend)) {
            run(backend, now);
        }
    }

    void quiet(int backend) {
        Series series = open.remove(backend);
        if (series != null) {
            series.isOver = true;
        }
    }

    void forget() {
        open.clear();
    }
}
