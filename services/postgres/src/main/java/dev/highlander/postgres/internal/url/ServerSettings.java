package dev.highlander.postgres.internal.url;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.protocol.Intervals;
import java.util.LinkedHashMap;
import java.util.Map;

/** The settings that a session makes on the server. They follow from its lease. */
public final class ServerSettings {
    private ServerSettings() {}

    /** The settings of a session that the server must accept. */
    public static Map<String, String> needed(Lease lease) {
        Map<String, String> needed = new LinkedHashMap<>();
        needed.put("idle_session_timeout", Long.toString(Intervals.silenceMillis(lease)));
        needed.put("lock_timeout", "0");
        needed.put("statement_timeout", "0");
        // A start waits for the standbys for which the server's commits wait. So a primary without its standbys starts
        // nothing, and a promoted standby repeats no token.
        needed.put("synchronous_commit", "on");
        return needed;
    }

    /**
     * The settings that some platforms lack. Without them, the server ends a silent session by the idle timeout alone.
     */
    public static Map<String, String> useful(Lease lease) {
        String seconds = Long.toString(Math.max(1, Intervals.silenceMillis(lease) / 4000));
        Map<String, String> useful = new LinkedHashMap<>();
        useful.put("tcp_user_timeout", Long.toString(Intervals.silenceMillis(lease)));
        useful.put("tcp_keepalives_idle", seconds);
        useful.put("tcp_keepalives_interval", seconds);
        useful.put("tcp_keepalives_count", "3");
        useful.put("client_connection_check_interval", "1000");
        return useful;
    }

    /** All settings of a session that follow from its lease. */
    static Map<String, String> all(Lease lease) {
        Map<String, String> all = needed(lease);
        all.putAll(useful(lease));
        return all;
    }
}
