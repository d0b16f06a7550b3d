package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.util.Map;

/** Rule 16: decides whether a request to forget a key may delete its record. */
public final class ForgetRule {
    private ForgetRule() {}

    /** Other namespaces may use a numeric key, and another elector uses a record that has any other name. */
    public static boolean isUnshared(ParsedRecord record, Key key, Namespace namespace) {
        return key.normal() instanceof Key.Named && record.name().equals(RecordNames.ofKey(key, namespace));
    }

    /** Whether this version of {@code key} may go. {@code all} has the records of the same list, by their names. */
    public static boolean mayDelete(ParsedRecord key, Map<String, ParsedRecord> all, long wallMillis) {
        ParsedRecord life = all.get(key.life());
        boolean isFree = key.isSealed() ? key.life().isEmpty() || (life != null && life.isOver()) : key.isNew();
        return isFree
                && key.token() <= wallMillis
                && all.values().stream().noneMatch(other -> isClockBehindToken(other, key));
    }

    /** Without the record, the next token comes from a node's clock, which advances by over a lease while the new record stands still. */
    private static boolean isClockBehindToken(ParsedRecord life, ParsedRecord key) {
        return RecordNames.isLife(life.name())
                && life.namespace().equals(key.namespace())
                && !life.isOver()
                && !life.isVisitor()
                && life.content().written() / 1000 + life.lease() / 1_000_000 < key.token();
    }
}
