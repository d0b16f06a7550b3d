package dev.highlander.postgres.internal.protocol;

import dev.highlander.State;
import dev.highlander.explore.NodeTable;
import dev.highlander.explore.Numbers;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Promise;
import dev.highlander.postgres.internal.protocol.ExploreConfig.Way;
import dev.highlander.postgres.internal.protocol.ExploreNode.Seen;
import dev.highlander.postgres.internal.protocol.ExploreNode.Talk;
import java.util.List;

/** Connects {@link ExploreNode} to a {@link NodeTable}, so that the world deals in numbers for states and events. */
@SuppressWarnings({"EnumOrdinal", "OperatorPrecedence"}) // events are packed into bits
final class ExploreTable implements NodeTable.Model<ExploreNode, Integer, ExploreTable.Output, ExploreTable.View> {
    /** What can happen to a node. */
    enum Kind {
        CONNECTED,
        REPLIED,
        HEARD,
        LOSES_ITS_SESSION,
        DECIDES,
        TIMER,
        TIME_PASSES,
        TIME_PASSES_FROZEN,
        THAWS,
        CHILD_ENDS,
        CHILD_FAILS,
        STEPS_DOWN,
        CLOSES,
        CERTIFIED
    }

    /** The effects of an event that others notice. */
    record Output(boolean hungUp, boolean halted, int request, long startedToken, Promise broken, int seen) {}

    /** What is to be seen of a node in a state. */
    record View(
            Talk talk,
            State state,
            boolean keepsLedger,
            boolean child,
            boolean asked,
            boolean overdue,
            boolean hasWork,
            boolean timerDue,
            int watched) {}

    /** Notifications that come with a reply, or without one. */
    private record Packet(List<Integer> came, int reply) {}

    // The first states. The world relies on the 0.
    private static final int NO_PROCESS = 0;
    private static final int WITHOUT_LEDGER = 1;
    private static final int WITH_LEDGER = 2;

    private final ExploreConfig config;
    private final ExploreMessages messages;
    private final Numbers<Packet> packets = new Numbers<>();
    private final NodeTable<ExploreNode, Integer, Output, View> table;

    ExploreTable(ExploreConfig config, ExploreMessages messages) {
        this.config = config;
        this.messages = messages;
        this.table = new NodeTable<>(this, first(config.ways().contains(Way.LEDGER)) + 1);
    }

    /** The state of a process that has just begun. */
    int first(boolean keepsLedger) {
        return keepsLedger ? WITH_LEDGER : WITHOUT_LEDGER;
    }

    /** The number of states of a living process. */
    int states() {
        return table.size() - 1;
    }

    View view(int state) {
        return table.view(state);
    }

    static int event(Kind kind, int argument) {
        return kind.ordinal() | argument << 8;
    }

    int packet(List<Integer> came, int reply) {
        return packets.of(new Packet(came, reply));
    }

    NodeTable.Step<Output> step(int state, int event) {
        return table.step(state, event);
    }

    /** The lines that a node adds to the timeline in a step. */
    List<String> said(int state, int event) {
        ExploreNode node = table.node(state);
        apply(node, event);
        return List.copyOf(node.said());
    }

    @Override
    public ExploreNode create(int first) {
        ExploreNode node = new ExploreNode(config, first == WITH_LEDGER);
        if (first == NO_PROCESS) {
            node.halt();
        }
        return node;
    }

    @Override
    public Output on(ExploreNode node, Integer event) {
        apply(node, event);
        int seen = 0;
        for (Seen one : node.seen()) {
            seen |= 1 << one.ordinal();
        }
        int request = node.sends() == null ? 0 : messages.numberOf(node.sends());
        return new Output(node.hungUp(), node.isHalted(), request, node.startedToken(), node.broken(), seen);
    }

    @Override
    public View view(ExploreNode node) {
        return new View(
                node.talk(),
                node.state(),
                node.keepsLedger(),
                node.hasChild(),
                node.wasAskedToStop(),
                node.isOverdue(),
                node.hasWork(),
                node.isTimerDue(),
                node.watched());
    }

    /** All halted nodes have the same image, and therefore the state {@link #NO_PROCESS}. */
    @Override
    public byte[] image(ExploreNode node) {
        return node.isHalted() ? new byte[0] : ExploreImage.of(node, config);
    }

    private void apply(ExploreNode node, int event) {
        node.begin();
        int argument = event >>> 8;
        switch (Kind.values()[event & 0xFF]) {
            case CONNECTED -> node.connected(ExploreMessages.pid(argument));
            case REPLIED -> {
                Packet packet = packets.get(argument);
                node.replied(messages.reply(packet.reply), messages.notifications(packet.came, node));
            }
            case HEARD -> node.heard(messages.notifications(packets.get(argument).came, node));
            case LOSES_ITS_SESSION -> node.losesItsSession();
            case DECIDES -> node.decides();
            case TIMER -> node.timer();
            case TIME_PASSES -> node.timePasses(false);
            case TIME_PASSES_FROZEN -> node.timePasses(true);
            case THAWS -> node.thaws();
            case CHILD_ENDS -> node.childEnds();
            case CHILD_FAILS -> node.childFails();
            case STEPS_DOWN -> node.stepsDown();
            case CLOSES -> node.closes();
            case CERTIFIED -> node.certified(argument);
        }
    }
}
