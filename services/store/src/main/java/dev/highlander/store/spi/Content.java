package dev.highlander.store.spi;

import java.util.Map;

/**
 * The content of a record. A store returns it exactly as it was written, or as somebody has edited it. A part that is missing or can't be
 * read is empty or zero.
 *
 * @param holder names the node for people; empty for a free key
 * @param since when that node got the record, in microseconds since 1970
 * @param written when the record was written, in microseconds since 1970
 * @param seconds how long others must wait after the last write before they take the record
 * @param facts any text, by names of lower-case letters; at most 100 kB in all
 */
public record Content(String holder, long since, long written, long seconds, Map<String, String> facts) {
    public Content {
        facts = Map.copyOf(facts);
    }

    /** Returns a fact, or an empty text. */
    public String fact(String name) {
        return facts.getOrDefault(name, "");
    }
}
