package dev.highlander.redis.internal;

import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import dev.highlander.lock.Namespace;
import dev.highlander.spi.OutputStore;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Optional;
import redis.clients.jedis.Protocol.Command;

/**
 * The output of jobs, in one string for each key: the version, a line break, and the content. The pattern {@code highlander:*} of a
 * node's rights does not match these strings.
 *
 * <p>Heartbeats use the same connection. So the content goes to a draft in pieces, each no larger than the record of a job.
 */
public record RedisOutputs(Primary primary, Namespace namespace) implements OutputStore {
    static final String READER = "~highlander-output:* +get";
    public static final String WRITER = READER + " +getrange +set +append +rename +expire";

    private static final int PIECE = Messages.MAX_LENGTH;

    /** A server that is full refuses heartbeats. So output leaves a fifth of the memory free, unless the server can evict. */
    private static final String SCRIPT = """
            local key, draft = KEYS[1], KEYS[2]
            local piece, offset, length, expected, seconds = ARGV[1], tonumber(ARGV[2]), tonumber(ARGV[3]), ARGV[4], ARGV[5]
            if offset == 0 then
              local memory = redis.call('INFO', 'memory')
              local used, most = string.match(memory, '\\nused_memory:(%d+)'), string.match(memory, '\\nmaxmemory:([1-9]%d*)')
              if used and most and used + length > 0.8 * most and string.find(memory, 'policy:noeviction', 1, true) then
                return redis.error_reply('OOM for output')
              end
              redis.call('SET', draft, piece, 'EX', 600)
            elseif redis.call('APPEND', draft, piece) ~= offset + #piece then
              redis.call('DEL', draft)
              return 0
            end
            if offset + #piece < length then
              return 1
            elseif string.match(redis.call('GETRANGE', key, 0, 40), '^[%w-]*') ~= expected then
              redis.call('DEL', draft)
              return 0
            end
            redis.call('EXPIRE', draft, seconds)
            redis.call('RENAME', draft, key)
            return 1
            """;

    private static final byte[] SECONDS = Link.bytes(Long.toString(RETENTION.toSeconds()));

    @Override
    public String version(Key key) {
        Object start = primary.aboutOutput(Command.GETRANGE, name(key, ""), Link.bytes("0"), Link.bytes("40"));
        return Link.text(start).replaceFirst("(?s)[^A-Za-z0-9-].*", "");
    }

    @Override
    public boolean replace(Key key, String expected, String version, byte[] content) {
        byte[] value = ByteBuffer.allocate(version.length() + 1 + content.length)
                .put(Link.bytes(version + "\n"))
                .put(content)
                .array();
        for (int offset = 0; offset < value.length; offset += PIECE) {
            Object answer = primary.aboutOutput(
                    Command.EVAL,
                    Link.bytes(SCRIPT),
                    Link.bytes("2"),
                    name(key, ""),
                    name(key, ":" + version),
                    Arrays.copyOfRange(value, offset, Math.min(value.length, offset + PIECE)),
                    Link.bytes(Integer.toString(offset)),
                    Link.bytes(Integer.toString(value.length)),
                    Link.bytes(expected),
                    SECONDS);
            if (!answer.equals(1L)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Optional<byte[]> read(Key key) {
        if (!(primary.aboutOutput(Command.GET, name(key, "")) instanceof byte[] value)) {
            return Optional.empty();
        }
        int start = new String(value, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
        return Optional.of(Arrays.copyOfRange(value, start, value.length));
    }

    @Override
    public void remove(Key key) {
        var _ = primary.aboutOutput(Command.DEL, name(key, ""));
    }

    /** The server deletes expired output by itself. */
    @Override
    public void retain(Collection<Key> keys) {
        for (Key key : keys) {
            var _ = primary.aboutOutput(Command.EXPIRE, name(key, ""), SECONDS);
        }
    }

    /** The name is readable, so that an ACL can cover one namespace or one job. */
    private byte[] name(Key key, String suffix) {
        return Link.bytes("highlander-output:" + URLEncoder.encode(namespace.name(), StandardCharsets.UTF_8) + ":"
                + URLEncoder.encode(key.normal().toString(), StandardCharsets.UTF_8) + suffix);
    }
}
