package dev.highlander.jdbc.internal.loan;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Savepoint;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Date;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Estimates how many bytes a statement will send, never too few. */
final class RequestSize {
    /** A smaller request fits into the send buffer of a socket, so its write never waits for the server. */
    static final long LARGE_BYTES = 16_384;

    /** Enough for a number, a time or a UUID as text, or for the frame of a message. */
    private static final long VALUE_BYTES = 40;

    /** For UTF-8, or for bytes that a driver writes as text. */
    private static final long BYTES_PER_CHARACTER = 3;

    private static final int MAX_PARAMETERS = (int) (LARGE_BYTES / VALUE_BYTES);

    /** By index, because a statement keeps each parameter until it is replaced. */
    private long[] parameterBytes = {};

    private long statementBytes;
    private long batchBytes;

    RequestSize(@Nullable String preparedSql) {
        statementBytes = of(preparedSql);
    }

    long bytes() {
        return statementBytes + batchBytes;
    }

    void setParameter(@Nullable Object indexOrName, @Nullable Object value) {
        long bytes = of(value);
        statementBytes += bytes;
        if (indexOrName instanceof Integer index && index >= 0 && index <= MAX_PARAMETERS) {
            if (index >= parameterBytes.length) {
                parameterBytes = Arrays.copyOf(parameterBytes, 2 * index + 1);
            }
            statementBytes -= parameterBytes[index];
            parameterBytes[index] = bytes;
        }
    }

    void addBatch(@Nullable String sql) {
        batchBytes += statementBytes + of(sql);
    }

    void clearBatch() {
        batchBytes = 0;
    }

    /** A value of an unknown type, such as a stream, counts as large. */
    static long of(@Nullable Object value) {
        if (value instanceof String text) {
            return VALUE_BYTES + BYTES_PER_CHARACTER * text.length();
        }
        if (value instanceof BigDecimal decimal) {
            return VALUE_BYTES + decimal.precision() + Math.abs((long) decimal.scale());
        }
        if (value instanceof BigInteger integer) {
            return VALUE_BYTES + integer.bitLength();
        }
        if (value == null || isSmall(value)) {
            return VALUE_BYTES;
        }
        if (value instanceof Object[] elements) {
            long bytes = 0;
            for (int i = 0; i < elements.length && bytes < LARGE_BYTES; i++) {
                bytes += of(elements[i]);
            }
            return bytes;
        }
        if (value.getClass().isArray()) {
            return VALUE_BYTES + Array.getLength(value) * (value instanceof byte[] ? BYTES_PER_CHARACTER : VALUE_BYTES);
        }
        // Applications use this class for JSON and enums.
        return value.getClass().getName().equals("org.postgresql.util.PGobject") ? of(value.toString()) : LARGE_BYTES;
    }

    private static boolean isSmall(Object value) {
        return value instanceof Number
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof Date
                || value instanceof UUID
                || value instanceof Enum
                || value instanceof Temporal
                || value instanceof Savepoint;
    }
}
