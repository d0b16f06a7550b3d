package dev.highlander.cluster;

import dev.highlander.cluster.internal.protocol.ClusterMessage;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The secrets and the format with which tests send messages. */
public final class Wire {
    /** Tests share these, so that each key is derived only once. */
    static final ClusterSecret SECRET = new ClusterSecret("a secret of more than sixteen characters");

    static final ClusterSecret WRONG_SECRET = new ClusterSecret("another secret of sixteen characters");

    private Wire() {}

    public static ClusterMessage writtenAndRead(ClusterMessage message) {
        byte[] bytes = WireFormat.write(message);
        try {
            return WireFormat.read(bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
