package dev.highlander.postgres.internal.protocol;

import java.util.Collection;

/**
 * A number that stands for a set of locks, which the server computes the same way: the sum of a hash of each lock. It guards
 * against accidents, not against forgery.
 *
 * <p>The hash is {@code hashint8extended(objid, (classid << 2) | objsubid)} without its last 24 bits, so that the sum does
 * not overflow. The function can't change between server versions, because hash partitioning depends on it.
 */
final class Digest {
    private static final int START = 0x9e3779b9 + Integer.BYTES + 3_923_095;

    private Digest() {}

    /** {@code locks} must not contain duplicates. */
    static String of(Collection<LockId> locks) {
        long sum = 0;
        for (LockId lock : locks) {
            long seed = (Integer.toUnsignedLong(lock.classId()) << 2) | lock.subId();
            sum += hash(lock.objId(), seed) >> 24;
        }
        return Long.toString(sum);
    }

    /** Bob Jenkins's hash of one word, as the server has it. */
    private static long hash(int word, long seed) {
        int a = START + (int) (seed >>> 32);
        int b = START + (int) seed;
        int c = START;

        a = (a - c) ^ Integer.rotateLeft(c, 4);
        c += b;
        b = (b - a) ^ Integer.rotateLeft(a, 6);
        a += c;
        c = (c - b) ^ Integer.rotateLeft(b, 8);
        b += a;
        a = (a - c) ^ Integer.rotateLeft(c, 16);
        c += b;
        b = (b - a) ^ Integer.rotateLeft(a, 19);
        a += c;
        c = (c - b) ^ Integer.rotateLeft(b, 4);
        b += a;

        a += word;

        c = (c ^ b) - Integer.rotateLeft(b, 14);
        a = (a ^ c) - Integer.rotateLeft(c, 11);
        b = (b ^ a) - Integer.rotateLeft(a, 25);
        c = (c ^ b) - Integer.rotateLeft(b, 16);
        a = (a ^ c) - Integer.rotateLeft(c, 4);
        b = (b ^ a) - Integer.rotateLeft(a, 14);
        c = (c ^ b) - Integer.rotateLeft(b, 24);
        return ((long) b << 32) | Integer.toUnsignedLong(c);
    }
}
