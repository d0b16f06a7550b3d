package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Key;
import dev.highlander.lock.Lease;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.Moment;
import dev.highlander.store.spi.Item;
import java.time.Duration;
import java.util.Map;

/** Each kind of record that a node writes for its life and its keys, with fixed times and ids. Never change the samples. */
public final class SampleRecords {
    private static final Key KEY = Key.of("mail relay");
    private static final Moment NOW = new Moment(0, 0, 1_797_570_000_000_000L);
    private static final StoreRules RULES = new StoreRules(Lease.of(Duration.ofSeconds(10)));

    private SampleRecords() {}

    /** The records by their kind. */
    public static Map<String, Item> all() {
        WriteFactory node = new WriteFactory(RULES, new Identity("web-1", Namespace.DEFAULT, false));
        WriteFactory visitor = new WriteFactory(RULES, new Identity("anna", Namespace.DEFAULT, true));
        WriteFactory marked = new WriteFactory(RULES, new Identity("web-1", Namespace.DEFAULT, false, true));
        Life life = new Life("00112233445566778899aabbccddeeff", NOW);
        Contest contest = new Contest(RecordNames.ofKey(KEY, Namespace.DEFAULT), KEY.toString(), false);
        Mailbox mailbox = new Mailbox();
        mailbox.say("a text");
        mailbox.say("another text");

        Item newLife = stored(node.newLife(life, NOW));
        Item newKey = stored(node.newKey(contest, NOW));
        ParsedRecord held =
                RULES.read(stored(node.take(RULES.read(newKey, 0), contest, life, 7, 6, "an announcement", NOW)), 0);
        return Map.of(
                "new life",
                newLife,
                "heartbeat",
                stored(node.heartbeat(life, newLife, mailbox.post(0, Lease.DEFAULT), NOW)),
                "ended life",
                stored(node.over(newLife, NOW)),
                "stand-in",
                stored(node.standIn(held, NOW)),
                "visitor",
                stored(visitor.newLife(life, NOW)),
                "marked life",
                stored(marked.newLife(life, NOW)),
                "new key",
                newKey,
                "held key",
                held.item(),
                "released key",
                stored(node.release(held, 7, NOW)));
    }

    private static Item stored(Action.Create write) {
        return new Item(write.name(), "birth", "version", write.content());
    }

    private static Item stored(Action.Replace write) {
        return new Item(write.name(), "birth", "version", write.content());
    }
}
