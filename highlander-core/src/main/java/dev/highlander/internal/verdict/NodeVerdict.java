package dev.highlander.internal.verdict;

import dev.highlander.Standstill;
import java.util.Optional;

/** The state of one node. The components are the fields of the page's API. */
public record NodeVerdict(String name, Presence state, Optional<Standstill> drain) {
    public enum Presence {
        UP,
        SILENT,
        REFUSED,
        GONE
    }
}
