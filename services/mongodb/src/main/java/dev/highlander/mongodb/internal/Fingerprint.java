package dev.highlander.mongodb.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.io.BasicOutputBuffer;

/**
 * A hash of 64 bits over a whole document, by which a node and the server compare it without sending it. This is the hash of MongoDB's
 * hashed indexes, so it is the same in all versions. It ignores the fraction of a number, and so does {@link Documents#number}.
 */
final class Fingerprint {
    /** Makes the server compute the fingerprint from the document as it is now, so that it covers an edit by hand. */
    static final BsonDocument OF_STORED = BsonDocument.parse("{$toHashedIndexKey: '$$ROOT'}");

    private static final int SEED = 0;

    // The hash names each type by its rank in MongoDB's sort order.
    private static final int END = 0;
    private static final int NUMBER = 10;
    private static final int STRING = 15;
    private static final int DOCUMENT = 20;

    private Fingerprint() {}

    /** Computes the same for a document that this node writes, which has only texts, numbers and documents. */
    static long of(BsonDocument document) {
        try (BasicOutputBuffer bytes = new BasicOutputBuffer()) {
            bytes.writeInt32(SEED);
            bytes.writeInt32(DOCUMENT);
            write(document, bytes);
            byte[] digest = MessageDigest.getInstance("MD5").digest(bytes.toByteArray());
            return ByteBuffer.wrap(digest).order(ByteOrder.LITTLE_ENDIAN).getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JVM lacks MD5, which MongoDB needs. Add a provider that has it.", e);
        }
    }

    private static void write(BsonValue value, BasicOutputBuffer bytes) {
        if (value.isString()) {
            bytes.writeString(value.asString().getValue());
        } else if (value.isNumber()) {
            bytes.writeInt64(value.asNumber().longValue());
        } else {
            value.asDocument().forEach((name, field) -> {
                bytes.writeInt32(field.isString() ? STRING : field.isNumber() ? NUMBER : DOCUMENT);
                bytes.writeCString(name);
                write(field, bytes);
            });
            bytes.writeInt32(END);
        }
    }
}
