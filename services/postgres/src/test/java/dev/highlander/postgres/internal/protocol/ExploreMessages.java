package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.AnnouncementFormat;
import dev.highlander.internal.lifeline.ListenAddress;
import dev.highlander.internal.lifeline.ProcessInstanceId;
import dev.highlander.lock.Lease;
import dev.highlander.postgres.internal.session.SessionConnection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Requests, replies and notifications as small numbers, for the state of the world, and back. */
@SuppressWarnings("OperatorPrecedence") // states are packed into bits
final class ExploreMessages {
    static final int TRY = 1;
    static final int READ_LEDGER = 2;
    static final int BEGIN = 3;
    static final int UNLOCK = 4;
    /** A check by a node that says it holds nothing. */
    static final int BEAT_WITHOUT = 5;
    /** A check by a node that says it holds the key. */
    static final int BEAT_WITH = 6;

    static final int OPEN = 7;

    private static final int CLEAN = 8;
    private static final int RUN = 16;
    static final int ASK = 24;
    /** Checks by a node that holds the key, with a message. */
    static final int BEAT_ANNOUNCED = 25;

    static final int BEAT_QUIET = 26;
    static final int BACK = 27;
    /** A run that promises announced checks. */
    private static final int RUN_WITH_BEATS = 32;

    static final int GOT = 1;
    static final int NOT_GOT = 2;
    static final int GOOD = 3;
    static final int BAD = 4;
    static final int DID = 5;
    static final int DID_NOT = 6;
    static final int BEGAN_NOTHING = 7;

    private static final int BEGAN = 8;
    static final int GOOD_WITH_ROOM = 16;
    static final int NOT_NOW = 17;
    /** What was read in the ledger: the row in the bits that {@link ExploreLedger} keeps it in. */
    private static final int READ = 32;

    static final int RUNS = 0;
    static final int IS_CLEAN = 1;
    static final int RUNS_WITH_BEATS = 2;
    /** A mark, or one of {@link #WORDS} in place of the token. */
    static final int MARKS = 3;

    private static final List<String> WORDS =
            List.of("mark 1", "ask", "beat", "quiet", "back " + ExploreNode.LOCK.wire());

    /** The most terms of the key, so that all these numbers stay small. */
    static final int TERMS = 7;
    /** In place of the token of a term by which its process is told from others: that of one that only settles. */
    static final int NO_TERM = 7;
    /** The sender of what was said before it all began. */
    static final int EARLIER = 7;

    /** One mark is awaited at a time, so all may have the same number. */
    private static final long ANY_MARK = 1;

    private static final List<LockId> LOCKS = List.of(ExploreNode.LOCK);

    private final String without = digest(false);
    private final String with = digest(true);
    private final Lease lease;
    private final long leaseMillis;
    private final boolean certificates;

    ExploreMessages(ExploreConfig config) {
        lease = config.lease();
        leaseMillis = lease.length().toMillis();
        certificates = config.ways().contains(ExploreConfig.Way.CERTIFICATES);
    }

    private static String digest(boolean held) {
        Set<LockId> locks = new HashSet<>();
        locks.add(ExploreNode.LEASE_LOCK);
        if (held) {
            locks.add(ExploreNode.LOCK);
        }
        return Digest.of(locks);
    }

    int numberOf(Request request) {
        if (request instanceof Request.Beat beat) {
            if (!beat.digest().equals(with) && !beat.digest().equals(without)) {
                throw new IllegalStateException("A digest of something else.");
            }
            return switch (beat.says()) {
                case NOTHING -> beat.digest().equals(with) ? BEAT_WITH : BEAT_WITHOUT;
                case BEAT -> BEAT_ANNOUNCED;
                case QUIET -> BEAT_QUIET;
            };
        }
        if (request instanceof Request.Clean clean) {
            return CLEAN + (int) clean.terms().get(0).token();
        }
        if (request instanceof Request.AnnounceTerms run) {
            return (run.beats() ? RUN_WITH_BEATS : RUN)
                    + (int) run.terms().get(0).token();
        }
        if (request instanceof Request.Back) {
            return BACK;
        }
        if (request instanceof Request.Ask) {
            return ASK;
        }
        if (request instanceof Request.IssueTokens) {
            return BEGIN;
        }
        if (request instanceof Request.Try) {
            return TRY;
        }
        if (request instanceof Request.Open) {
            return OPEN;
        }
        return request instanceof Request.Read ? READ_LEDGER : UNLOCK;
    }

    static boolean isClean(int request) {
        return request >= CLEAN && request < RUN;
    }

    static boolean isRun(int request) {
        return (request >= RUN && request < ASK) || promisesBeats(request);
    }

    static boolean promisesBeats(int request) {
        return request >= RUN_WITH_BEATS;
    }

    static boolean isBeat(int request) {
        return request == BEAT_WITH || request == BEAT_WITHOUT || request == BEAT_ANNOUNCED || request == BEAT_QUIET;
    }

    /** The token of the term that a run or clean is about. */
    static int tokenOf(int request) {
        return request & 7;
    }

    /** The process that had the term of that token, at the address of the node that is so many after the one that hears. */
    static Announcement announced(int token, int away) {
        return new Announcement(
                ProcessInstanceId.parse(String.format("%032x", token)),
                ListenAddress.parse("10.0.0." + (1 + away) + ":7000"));
    }

    /** A process to itself. */
    static final Announcement OWN = announced(15, 0);

    static int began(int token) {
        return BEGAN + token;
    }

    static int read(int view) {
        return READ + view;
    }

    /** Adds the token of the row to a reading of the ledger. Only a node that takes its key back needs it. */
    static int withToken(int reply, int token) {
        return reply >= READ ? reply | token << 8 : reply;
    }

    Reply reply(int number) {
        if (number >= READ) {
            return new Reply.Read(ExploreLedger.view(number - READ, lease));
        }
        return switch (number) {
            case GOT -> new Reply.Acquired(Set.copyOf(LOCKS), true, ANY_MARK);
            case NOT_GOT -> new Reply.Acquired(Set.of(), true, ANY_MARK);
            case GOOD -> new Reply.Checked(true);
            case GOOD_WITH_ROOM -> new Reply.Checked(true, true);
            case NOT_NOW -> new Reply.NotNow();
            case BAD -> new Reply.Checked(false);
            case DID -> new Reply.Applied(Set.copyOf(LOCKS));
            case DID_NOT -> new Reply.Applied(Set.of());
            case BEGAN_NOTHING -> new Reply.Began(Map.of());
            default -> new Reply.Began(Map.of(ExploreNode.LOCK, (long) (number - BEGAN)));
        };
    }

    /** A backend's number. */
    static int pid(int slot) {
        return slot + 1;
    }

    /** A notification: never zero, and below 256. */
    static int notification(int kind, int slot, int token) {
        return kind | slot << 2 | token << 5;
    }

    List<SessionConnection.Notification> notifications(List<Integer> numbers, ExploreNode node) {
        return numbers.stream()
                .map(number -> new SessionConnection.Notification(pid(number >> 2 & 7), payload(number, node)))
                .toList();
    }

    private String by(int number, ExploreNode node) {
        if (!certificates) {
            return "";
        }
        int slot = number >> 2 & 7;
        boolean own = pid(slot) == node.backend();
        return " " + AnnouncementFormat.wire(own ? OWN : announced(number >> 5, slot / ExploreState.SLOTS));
    }

    private String payload(int number, ExploreNode node) {
        String lock = ExploreNode.LOCK.wire();
        return switch (number & 3) {
            case RUNS -> "run " + lock + " " + (number >> 5) + " " + leaseMillis + by(number, node);
            case IS_CLEAN -> "clean " + lock + " " + (number >> 5);
            case RUNS_WITH_BEATS -> payload(number - RUNS_WITH_BEATS + RUNS, node) + " beats";
            default -> WORDS.get(number >> 5);
        };
    }

    static int ask(int slot) {
        return notification(MARKS, slot, 1);
    }

    static int beat(int slot) {
        return notification(MARKS, slot, 2);
    }

    static int quiet(int slot) {
        return notification(MARKS, slot, 3);
    }

    static int back(int slot) {
        return notification(MARKS, slot, 4);
    }

    static boolean isAsk(int number) {
        return (number & 3) == MARKS && number >> 5 == 1;
    }

    String text(int number) {
        int token = number >> 5;
        return switch (number & 3) {
            case RUNS -> "run " + token;
            case IS_CLEAN -> "clean " + token;
            case RUNS_WITH_BEATS -> "run " + token + " with beats";
            default -> token == 0 ? "its mark" : WORDS.get(token);
        };
    }

    static String requestText(int number) {
        return switch (number) {
            case TRY -> "try";
            case READ_LEDGER -> "read";
            case BEGIN -> "begin";
            case UNLOCK -> "unlock";
            case BEAT_WITHOUT, BEAT_WITH -> "check";
            case BEAT_ANNOUNCED -> "check with beat";
            case BEAT_QUIET -> "check with quiet";
            case OPEN -> "open";
            case BACK -> "back";
            case ASK -> "ask";
            default -> (isRun(number) ? "run " : "clean ") + tokenOf(number);
        };
    }

    static String replyText(int number) {
        return switch (number) {
            case GOT -> "got it";
            case NOT_GOT -> "not got";
            case GOOD, GOOD_WITH_ROOM -> "good";
            case NOT_NOW -> "not now";
            case BAD -> "not good";
            case DID -> "done";
            case DID_NOT -> "not done: no lock";
            case BEGAN_NOTHING -> "no token: no lock";
            default -> number >= READ ? ExploreLedger.text(number - READ) : "token " + (number - BEGAN);
        };
    }
}
