package dev.highlander.jdbc.internal.protocol;

import dev.highlander.explore.Image;
import dev.highlander.jdbc.internal.protocol.Reply.NodeRow;
import dev.highlander.spi.Moment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The state of a node. A time that is only asked whether it has come is written as the number of steps until then. So is the
 * end of a lease.
 *
 * <p>It also collects the names of runs and beats, so that a name that nothing mentions can be used again.
 */
final class ExploreImage extends Image {
    private final ExploreNode node;
    private final Map<Object, Integer> holds = new HashMap<>();
    private final Set<String> names = new HashSet<>();

    private ExploreImage(ExploreNode node) {
        this.node = node;
    }

    static byte[] of(ExploreNode node) {
        ExploreImage image = new ExploreImage(node);
        image.any(node);
        return image.bytes();
    }

    /** The names of runs and beats that something mentions. */
    static Set<String> namesIn(Object any) {
        ExploreImage image = new ExploreImage(any instanceof ExploreNode node ? node : null);
        image.any(any);
        return Set.copyOf(image.names);
    }

    static String beat(String life, long beat) {
        return life + "#" + beat;
    }

    @Override
    protected void any(Object value) {
        if (value instanceof String text && text.startsWith("run-")) {
            names.add(text);
        } else if (value instanceof NodeRow row) {
            names.add(beat(row.life(), row.beat()));
        } else if (value instanceof Request.Fence fence) {
            names.add(beat(fence.life(), fence.beat()));
        }
        super.any(value);
    }

    @Override
    protected void field(String name, Object owner, Object value) {
        switch (name) {
            case "ExploreNode.step",
                    "ExploreNode.rules",
                    "ExploreNode.mistakes",
                    "ExploreNode.trust", // written for each child
                    "ExploreNode.at",
                    "ExploreNode.leap",
                    "ExploreNode.flight",
                    "ExploreNode.clock",
                    "ExploreNode.nextLife",
                    "ExploreNode.hungUp",
                    "ExploreNode.request",
                    "ExploreNode.started",
                    "TableProtocol.rules",
                    "TableProtocol.newLifeId",
                    "TableProtocol.lastRequest",
                    "TableProtocol.lastHold",
                    "TableProtocol.actions",
                    "Flight.number",
                    "Beats.rules",
                    "WantedKeys.rules",
                    "WantedKeys.watchlist",
                    "WantedKeys.beats",
                    "WantedKeys.former", // only a close withdraws a claim here
                    "Contest.doubts",
                    "Watchlist.rules",
                    "Watchlist.backoff",
                    "Announcer.rules",
                    "Announcer.processes",
                    "Grant.previous",
                    "Grant.ended", // this and the next two only matter for reservations
                    "Contest.ended",
                    "TableProtocol.mark",
                    "RequestBackoff.rules",
                    "Life.lowestBeat",
                    "Life.lastBeat",
                    "Beat.number",
                    "Life.raisedTokens", // this and the next only matter for tokens above the clock
                    "Life.hasMoved",
                    "Life.unproven", // this and the next six only decide about the previous token
                    "Life.hasWaited",
                    "TableProtocol.textsFirst",
                    "TableProtocol.unused",
                    "TableProtocol.previousTokens",
                    "Tenure.previous",
                    "Contest.lastHolder",
                    "Beat.lowestBeat",
                    "Take.lowestBeat",
                    "Mailbox.newId",
                    "State.deleted" -> {}
            case "TableProtocol.pausedUntil",
                    "TableProtocol.beatAt",
                    "TableProtocol.pollAt",
                    "TableProtocol.lookAt",
                    "TableProtocol.countAt",
                    "TableProtocol.readFreeAt",
                    "Life.takesFrom",
                    "Watchlist.rereadAt",
                    "Flight.limit",
                    "Contest.deletedUntil",
                    "Contest.leftUntil" -> due((Long) value);
            // The protocol plans its next event by what the machine had slept at the last one.
            case "TableProtocol.now" -> write((node.leap() - ((Moment) value).leap()) / node.step());
            case "Beats.vanished" ->
                new TreeMap<>((Map<?, ?>) value).forEach((life, until) -> {
                    any(life);
                    due((Long) until);
                });
            case "Seen.since" -> due((Long) value + node.rules.deadAfter(ExploreNode.LEASE.nanos()));
            case "Life.trust", "Flight.sent" -> moment((Moment) value);
            case "TableProtocol.failures" ->
                write(Math.min((Integer) value, 2)); // the next pause ends at the next step
            case "RequestBackoff.byKind" -> setbacks((Map<?, ?>) value);
            case "Setback.retryAt" -> due((Long) value + ExploreNode.LEASE.nanos()); // it is forgotten then
            case "Setback.failures" -> write(Math.min((Integer) value, 2));
            case "TableProtocol.holds" -> any(((Map<?, ?>) value).values());
            case "Tenure.id", "Child.hold", "Grant.hold" -> write(holds.computeIfAbsent(value, hold -> holds.size()));
            case "Child.lostWith" -> write(value == null ? 0 : 1);
            case "Child.life" -> {
                any(value);
                due(node.deadBy((ExploreNode.Child) owner));
            }
            default -> any(value);
        }
    }

    private void setbacks(Map<?, ?> byKind) {
        Map<String, Object> byName = new TreeMap<>();
        byKind.forEach((kind, setback) -> byName.put(kind.toString(), setback));
        any(byName);
    }

    private void due(long at) {
        long left = at - node.now();
        write(left <= 0 ? 0 : at == Long.MAX_VALUE ? -1 : (left + node.step() - 1) / node.step());
    }

    /** The end of the lease that begins then, and whether anything that follows this moment is due. */
    private void moment(Moment from) {
        if (from == null) {
            write(-1);
            return;
        }
        due(from.deadBy(ExploreNode.LEASE.nanos(), node.leap()));
        write(from.at() == node.now() ? 1 : 0);
    }
}
