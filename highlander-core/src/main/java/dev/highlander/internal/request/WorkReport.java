package dev.highlander.internal.request;

import dev.highlander.internal.shared.MessageCodec;
import dev.highlander.lock.Key;
import dev.highlander.lock.Messages;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * A node's list of the terms whose work runs. The page counts all other time as downtime, so a missing answer never shortens a downtime.
 *
 * @param id identifies the sender, because several may have one node name
 * @param isWhole false if terms were left out to fit the report into one text
 * @param ages the age of each term's latest sign of work, by a checksum of key and token. Checksums let about 300 terms fit
 */
public record WorkReport(String id, String node, boolean isWhole, Map<String, Duration> ages) {
    private static final String REPORT = "claims-work";

    /** Says that the work of a term runs. {@code age} is the time since the node last had a sign of that, such as a component's check. */
    public record Sign(Key key, long token, Duration age) {}

    public Optional<Duration> ageOf(Key key, long token) {
        return Optional.ofNullable(ages.get(checksum(key, token)));
    }

    private static String checksum(Key key, long token) {
        CRC32 sum = new CRC32();
        sum.update((key.normal() + " " + token).getBytes(StandardCharsets.UTF_8));
        return Long.toString(sum.getValue(), Character.MAX_RADIX);
    }

    public static String write(String id, String node, List<Sign> signs) {
        String whole = MessageCodec.message(REPORT, id, node, "whole");
        StringBuilder words = new StringBuilder();
        for (Sign sign : signs) {
            String next = " " + checksum(sign.key, sign.token) + " " + sign.age.toMillis();
            if (whole.length() + words.length() + next.length() > Messages.MAX_LENGTH) {
                return MessageCodec.message(REPORT, id, node, "part") + words;
            }
            words.append(next);
        }
        return whole + words;
    }

    /** Returns the latest report of each sender, because {@code texts} may also have its answer to an earlier question. */
    public static List<WorkReport> in(List<String> texts) {
        Map<String, WorkReport> latest = new HashMap<>();
        MessageCodec.read(String.join(";", texts), REPORT, WorkReport::parse)
                .forEach(report -> latest.put(report.id, report));
        return List.copyOf(latest.values());
    }

    private static WorkReport parse(String[] words) {
        Map<String, Duration> ages = new HashMap<>();
        for (int i = 4; i < words.length; i += 2) {
            ages.put(words[i], Duration.ofMillis(Long.parseLong(words[i + 1])));
        }
        return new WorkReport(words[1], words[2], words[3].equals("whole"), ages);
    }
}
