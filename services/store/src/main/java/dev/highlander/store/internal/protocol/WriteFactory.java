package dev.highlander.store.internal.protocol;

import dev.highlander.spi.Moment;
import dev.highlander.store.internal.protocol.Action.Create;
import dev.highlander.store.internal.protocol.Action.Replace;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Makes the writes of one node. Each has a time of its own, by which a view shows when the write was sent. */
final class WriteFactory {
    private final StoreRules rules;
    private final Identity identity;
    private final NavigableMap<Long, Moment> sent = new TreeMap<>();
    private long lastWritten;

    WriteFactory(StoreRules rules, Identity identity) {
        this.rules = rules;
        this.identity = identity;
    }

    /** When this node sent the write that left {@code parsed}; null if that was more than a lease ago. */
    @Nullable
    Moment sent(ParsedRecord parsed) {
        return sent.get(parsed.content().written());
    }

    Create newLife(Life life, Moment now) {
        return new Create(life.name, content(holder(life), now.wallMicros(), ofLife(), now));
    }

    Replace heartbeat(Life life, Item old, String said, Moment now) {
        Map<String, String> facts = ofLife();
        if (!said.isEmpty()) {
            facts.put(ParsedRecord.SAID, said);
        }
        return sealed(old, content(holder(life), old.content().since(), facts, now));
    }

    /** The texts of the life stay, for nodes that have not read them yet. */
    Replace over(Item old, Moment now) {
        return over(old, false, now);
    }

    Replace over(Item old, boolean hasLeft, Moment now) {
        Map<String, String> facts = new HashMap<>(old.content().facts());
        facts.put(ParsedRecord.OVER, "true");
        if (hasLeft) {
            facts.put(ParsedRecord.LEFT, "true");
        }
        return sealed(old, content("", old.content().since(), facts, now));
    }

    /** Takes the place of a missing life, so that something can stand still. */
    Create standIn(ParsedRecord key, Moment now) {
        Map<String, String> facts = Map.of(ParsedRecord.LEASE, key.content().fact(ParsedRecord.LEASE));
        return new Create(key.life(), content(key.content().holder(), now.wallMicros(), facts, now));
    }

    Create newKey(Contest contest, Moment now) {
        return new Create(contest.name, content("", now.wallMicros(), ofKey(contest.key), now));
    }

    Replace take(
            ParsedRecord old, Contest contest, Life life, long token, long previous, String announcement, Moment now) {
        Map<String, String> facts = ofKey(contest.key);
        if (!announcement.isEmpty()) {
            facts.put(ParsedRecord.ANNOUNCEMENT, announcement);
        }
        facts.put(ParsedRecord.NODE, identity.node());
        facts.put(ParsedRecord.LIFE, life.id);
        facts.put(ParsedRecord.LEASE, leaseMillis());
        facts.put(ParsedRecord.TOKEN, Long.toString(token));
        facts.put(ParsedRecord.PREVIOUS, Long.toString(previous));
        return sealed(old.item(), content(holder(life), now.wallMicros(), facts, now));
    }

    /** Repeats a take for {@code life}, with the same token and the same announcement. */
    Replace takeBack(ParsedRecord old, Content taken, Life life, Moment now) {
        Map<String, String> facts = new HashMap<>(taken.facts());
        facts.put(ParsedRecord.LIFE, life.id);
        return sealed(old.item(), content(holder(life), taken.since(), facts, now));
    }

    Replace renewal(ParsedRecord old, Moment now) {
        Content held = old.content();
        return sealed(old.item(), content(held.holder(), held.since(), held.facts(), now));
    }

    Replace release(ParsedRecord old, long previous, Moment now) {
        Map<String, String> facts = ofKey(old.key());
        facts.put(ParsedRecord.NODE, identity.node());
        facts.put(ParsedRecord.TOKEN, Long.toString(old.token()));
        facts.put(ParsedRecord.PREVIOUS, Long.toString(previous));
        return sealed(old.item(), content("", old.content().since(), facts, now));
    }

    private String holder(Life life) {
        return identity.node() + "_" + life.id;
    }

    private String leaseMillis() {
        return Long.toString((rules.lease().nanos() + 999_999) / 1_000_000);
    }

    private Map<String, String> ofLife() {
        Map<String, String> facts = new HashMap<>();
        facts.put(ParsedRecord.NODE, identity.node());
        facts.put(ParsedRecord.NAMESPACE, identity.namespace().name());
        facts.put(ParsedRecord.LEASE, leaseMillis());
        if (identity.isMarked()) {
            facts.put(ParsedRecord.MARK, "true");
        }
        if (identity.isVisitor()) {
            facts.put(ParsedRecord.VISITOR, "true");
        }
        return facts;
    }

    private Map<String, String> ofKey(String key) {
        return new HashMap<>(Map.of(
                ParsedRecord.KEY,
                key,
                ParsedRecord.NAMESPACE,
                identity.namespace().name()));
    }

    private Content content(String holder, long since, Map<String, String> facts, Moment now) {
        lastWritten = Math.max(lastWritten + 1, now.wallMicros());
        sent.put(lastWritten, now);
        while (now.at() - sent.firstEntry().getValue().at() > rules.lease().nanos()) {
            sent.pollFirstEntry();
        }
        long seconds = (rules.stillAfter(rules.lease().nanos()) + 999_999_999) / 1_000_000_000;
        return new Content(holder, since, lastWritten, seconds, facts);
    }

    private Replace sealed(Item old, Content content) {
        Map<String, String> facts = new HashMap<>(content.facts());
        facts.put(ParsedRecord.SEAL, rules.seal(old.name(), old.birth(), content));
        return new Replace(
                old, new Content(content.holder(), content.since(), content.written(), content.seconds(), facts));
    }
}
