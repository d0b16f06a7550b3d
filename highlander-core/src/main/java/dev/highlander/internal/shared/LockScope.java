package dev.highlander.internal.shared;

import dev.highlander.internal.crypto.Sha256;
import dev.highlander.lock.Key;
import dev.highlander.lock.Namespace;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * Names the nodes that exclude each other, for the marks of {@code proof/spec/fence.md}. Nodes of different versions must compute the same
 * mark for a key, so neither a place nor the hash may change.
 *
 * @param place the kind of lock service, and the part of its server that has the locks, such as {@code kubernetes staging}. It has no
 *     address, because nodes may reach one server under different names
 * @param identity tells the store of these locks from that of another deployment. It is empty if the store has none
 */
public record LockScope(String place, Namespace namespace, String identity) {
    public LockScope(String place, Namespace namespace) {
        this(place, namespace, "");
    }

    /** A {@link ReservationShelf}, or the job records of a lock service without one. */
    public interface Source {
        /** Returns at once. It may be empty until the node has been granted a key. */
        default Optional<LockScope> scope() {
            return Optional.empty();
        }

        /**
         * For a store without an identity: supplies those of the entries that this node has seen for {@code key}, the present one last. The
         * supplier returns at once.
         */
        default Supplier<List<String>> entriesOf(Key key) {
            return List::of;
        }
    }

    /** The mark by which a term finds the work of its predecessors. Deployments share it only if their stores have no identity. */
    public long workMark(Key key) {
        return hash(key, "store " + identity);
    }

    /** Like {@link #workMark}, for a store in which only the key's entry has an identity. */
    public long entryMark(Key key, String entry) {
        return hash(key, "entry " + entry);
    }

    public long nodeMark(UUID process) {
        return hash("", "node " + process);
    }

    /** Like {@link #workMark}, but the same for all stores. Only the strict fence uses it. */
    public long keyMark(Key key) {
        return hash(key, "");
    }

    /** The id of the process keeps two terms apart even if a restored lock service repeats a token. */
    public long termMark(Key key, long token, UUID process) {
        return hash(key, token + " " + process);
    }

    private long hash(Key key, String term) {
        return hash(key.normal().toString(), term);
    }

    /** The text that is hashed for the lock of a key has only one zero byte, so it differs from each of these. */
    private long hash(String key, String term) {
        String text = String.join("\0", "fence", place, namespace.name(), key, term);
        return HexFormat.fromHexDigitsToLong(Sha256.of(text), 0, 2 * Long.BYTES);
    }
}
