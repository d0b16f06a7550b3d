package dev.highlander.store.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import java.util.Set;

/**
 * The record of a life or a key, as the protocol reads it. Anybody may have edited it, so only a sealed record proves anything.
 *
 * @param isSealed whether a node has written exactly this content to this very record
 * @param seenAt when a view first showed this version, in nanoseconds
 */
public record ParsedRecord(Item item, boolean isSealed, long seenAt) {
    // The names of facts are part of the format.
    /** Of a key: the id of the life that holds it; absent if it is free. */
    static final String LIFE = "run";
    /** Of a life, or of a key's holder, in milliseconds. */
    static final String LEASE = "lease";

    static final String TOKEN = "token";
    /** Of a key: the token of the latest term before its holder's that may have started a child; absent if that is unknown. */
    static final String PREVIOUS = "previous";
    /** Of a key: names the processes that its holder's child can't outlive; absent if it can. */
    static final String ANNOUNCEMENT = "announcement";
    /** Of a life: all its children are down, and it starts none. */
    static final String OVER = "over";

    /** Of a life that is over: its node has closed in order, although keys still name it. It is not sealed, because no lock needs it. */
    static final String LEFT = "left";

    static final String SEAL = "seal";
    /** Of a life: its latest texts. */
    static final String SAID = "said";
    /** Of a life: its node obeys reservations. It is not sealed, because a node that does not know it must compute the same seal. */
    static final String MARK = "obeys";

    static final String VISITOR = "visitor";
    static final String NODE = "node";
    static final String NAMESPACE = "namespace";
    static final String KEY = "key";

    /** Leaves room for more tokens, whatever an edit has put there. */
    private static final long HIGHEST_NUMBER = Long.MAX_VALUE / 2;

    public String name() {
        return item.name();
    }

    public Content content() {
        return item.content();
    }

    /** The name of the life that holds this key; empty if it is free or unsealed. */
    public String life() {
        String id = content().fact(LIFE);
        return isSealed && !id.isEmpty() ? RecordNames.ofLife(id) : "";
    }

    /** Whether this key is as a node creates it. An edited or copied key has more facts, or fewer. */
    boolean isNew() {
        return content().holder().isEmpty() && content().facts().keySet().equals(Set.of(KEY, NAMESPACE));
    }

    public boolean isOver() {
        return isSealed && !content().fact(OVER).isEmpty();
    }

    public boolean hasLeft() {
        return !content().fact(LEFT).isEmpty();
    }

    public boolean isVisitor() {
        return !content().fact(VISITOR).isEmpty();
    }

    boolean isMarked() {
        return !content().fact(MARK).isEmpty();
    }

    public String node() {
        return content().fact(NODE);
    }

    public String namespace() {
        return content().fact(NAMESPACE);
    }

    public String key() {
        return content().fact(KEY);
    }

    public long token() {
        return number(TOKEN);
    }

    long previous() {
        return number(PREVIOUS);
    }

    /** In nanoseconds; zero if it can't be read. */
    public long lease() {
        return Math.min(number(LEASE), Lease.MAX.toMillis()) * 1_000_000;
    }

    private long number(String fact) {
        try {
            long number = Long.parseLong(content().fact(fact));
            return number < 0 || number > HIGHEST_NUMBER ? 0 : number;
        } catch (NumberFormatException _) {
            return 0;
        }
    }
}
