package dev.highlander.postgres.internal.protocol;

import dev.highlander.lock.Lease;
import dev.highlander.postgres.LedgerTerm.Outcome;
import java.util.Map;

/** The ledger of the one key in two bytes: what a node reads in it, and the token of the last term. */
@SuppressWarnings({"EnumOrdinal", "OperatorPrecedence"}) // states are packed into bits
final class ExploreLedger {
    /** It is there: some node has made it. */
    static final int EXISTS = 1;
    /** It is said to be open in the present history. */
    static final int IS_OPEN = 2;
    /** The last term was written in the present history. */
    private static final int PRESENT = 4;

    private static final int ENDED = 3;

    private static final Lineage NOW = new Lineage(1, 2);
    private static final Lineage BEFORE = new Lineage(1, 1);

    private ExploreLedger() {}

    private static int of(Outcome end) {
        return end.ordinal() + 1 << ENDED;
    }

    static int tokenOf(int ledger) {
        return ledger >> 8;
    }

    private static int with(int ledger, Outcome end, int token) {
        return token << 8 | of(end) | ledger & (EXISTS | IS_OPEN | PRESENT);
    }

    /** As the first node makes it. */
    static int made() {
        return EXISTS;
    }

    /** In which whoever had the key first has said that it is clean. */
    static int afterACleanRelease() {
        return with(EXISTS | IS_OPEN | PRESENT, Outcome.CLEAN, 0);
    }

    static int opened(int ledger) {
        return ledger | IS_OPEN;
    }

    static int run(int ledger, int token) {
        return with(ledger | PRESENT, Outcome.HELD, token);
    }

    /** Whether the last term is that one, and has no end. */
    static boolean isOut(int ledger, int token) {
        return (ledger & 3 << ENDED) == of(Outcome.HELD) && tokenOf(ledger) == token;
    }

    static int clean(int ledger) {
        return with(ledger, Outcome.CLEAN, tokenOf(ledger));
    }

    /** Where a standby takes over that has received so much. */
    static int promoted(int ledger) {
        return ledger & ~(IS_OPEN | PRESENT);
    }

    /** What a node reads, in a byte. */
    static int view(int ledger) {
        return ledger & 0x1F;
    }

    static LedgerView view(int view, Lease lease) {
        int end = view(view) >> ENDED;
        Map<LockId, LedgerRow> last = end == 0
                ? Map.of()
                : Map.of(
                        ExploreNode.LOCK,
                        new LedgerRow(
                                tokenOf(view), Outcome.values()[end - 1], lease, (view & PRESENT) != 0 ? NOW : BEFORE));
        return new LedgerView(NOW, (view & IS_OPEN) != 0 ? NOW : null, lease, last);
    }

    static String text(int view) {
        int end = view >> ENDED;
        return "the ledger, " + ((view & IS_OPEN) != 0 ? "open: " : "not open: ")
                + (end == 0 ? "no row" : "ended " + Outcome.values()[end - 1])
                + (end == 0 || (view & PRESENT) != 0 ? "" : ", before a promotion");
    }
}
