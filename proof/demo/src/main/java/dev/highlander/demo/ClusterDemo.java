package dev.highlander.demo;

import dev.highlander.Highlander;
import dev.highlander.Singleton;
import dev.highlander.State;
import dev.highlander.Transition;
import dev.highlander.WhenStuck;
import dev.highlander.cluster.ClusterBuilder;
import dev.highlander.cluster.ClusterLocks;
import dev.highlander.cluster.Detection;
import dev.highlander.cluster.Overlap;
import dev.highlander.demo.Paper.Ink;
import dev.highlander.lock.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jgroups.JChannel;
import org.jgroups.protocols.DISCARD;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FRAG2;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.protocols.SHARED_LOOPBACK_PING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;

/** A peer cluster whose network is split and heals, in one JVM: without a quorum, then with one. */
final class ClusterDemo {
    private static final long TIMEOUT_SECONDS = 60;
    private static final int NODES = 4;
    private static final int QUORUM = 3;

    private final Paper paper;
    private final List<Place> places = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    /** Something has changed, and whoever waits looks again. */
    private final BlockingQueue<Object> news = new LinkedBlockingQueue<>();

    /** Where a node is, and a network that can be cut. */
    private record Place(String name, DISCARD filter, JChannel channel) {
        static Place join(String name) throws Exception {
            DISCARD filter = new DISCARD();
            JChannel channel = new JChannel(List.of(
                            new SHARED_LOOPBACK(),
                            filter,
                            new SHARED_LOOPBACK_PING(),
                            new MERGE3().setMinInterval(500).setMaxInterval(1500),
                            new FD_ALL3().setTimeout(2000).setInterval(500),
                            new VERIFY_SUSPECT2().setTimeout(500),
                            new NAKACK2().useMcastXmit(false),
                            new UNICAST3(),
                            new STABLE(),
                            new GMS().printLocalAddress(false).setJoinTimeout(500),
                            new FRAG2()))
                    .name(name);
            channel.connect("highlander-demo");
            return new Place(name, filter, channel);
        }
    }

    /** A node that wants the loop. */
    private record Member(Place at, ClusterLocks locks, Singleton job, AtomicInteger receipts) {
        String name() {
            return at.name;
        }

        boolean runs() {
            return job.state() == State.RUNNING;
        }
    }

    ClusterDemo(Paper paper) {
        this.paper = paper;
    }

    /** Returns the exit status. */
    int run() {
        try {
            for (int i = 0; i < NODES; i++) {
                places.add(Place.join("node-" + (char) ('a' + i)));
            }
            boolean split = withoutQuorum();
            boolean good = withQuorum() && split;
            paper.text(
                    good ? Ink.GOOD : Ink.BAD,
                    good
                            ? "\nWithout a quorum, the split ran two loops until it healed. With a quorum, two never ran at once."
                            : "\nThe demo has failed: the nodes did not behave as described above.");
            return good ? Demo.GOOD : Demo.BAD;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            paper.text(Ink.BAD, "The demo could not run: " + e.getMessage());
        } finally {
            places.forEach(place -> place.channel.close());
        }
        return Demo.NOT_CARRIED_OUT;
    }

    private boolean withoutQuorum() throws InterruptedException {
        paper.text(Ink.PLAIN, """
                Four nodes want to run one loop, and have no database. First without a quorum: if the network splits, each
                side runs the loop. When it heals, the older loop goes on, the newer one stops, and both nodes report the overlap.
                """);
        start("without-a-quorum", 0);
        Member oldest = await(1).get(0);
        List<Member> there = others(oldest).subList(0, 2);
        split(there);
        List<Member> both = await(2);
        look();
        heal();
        boolean told = awaitThat(
                () -> members.stream().mapToInt(member -> member.receipts.get()).sum() == 2);
        List<Member> left = await(1);
        stop();
        return told && both.contains(oldest) && left.equals(List.of(oldest));
    }

    private boolean withQuorum() throws InterruptedException {
        paper.text(Ink.PLAIN, """

                Now with a quorum: a node may run the loop only while it sees three of the four nodes, itself included.
                """);
        start("with-a-quorum", QUORUM);
        Member first = await(1).get(0);
        split(List.of(first));
        boolean silent = awaitThat(() -> !first.runs());
        boolean alone = members.stream().noneMatch(Member::runs);
        Member next = await(1).get(0);
        look();
        heal();
        boolean whole = awaitThat(() -> members.stream().allMatch(member -> member.locks.members() == NODES));
        List<Member> left = await(1);
        stop();
        return silent && alone && whole && !next.equals(first) && left.equals(List.of(next));
    }

    private void start(String cluster, int quorum) throws InterruptedException {
        members.clear();
        for (Place place : places) {
            ClusterBuilder builder = ClusterLocks.builder()
                    .on(place.channel)
                    .detection(Detection.QUICK)
                    .node(Node.named(place.name));
            ClusterLocks locks = builder.quorum(quorum).join(cluster);
            AtomicInteger receipts = new AtomicInteger();
            var _ = locks.listenToOverlaps(overlap -> receipt(place.name, receipts, overlap));
            Highlander highlander = Highlander.with(locks)
                    .whenStuck(WhenStuck.REPORT)
                    .withoutShutdownHook()
                    .listener(this::changed);
            Singleton job = highlander.start(highlander.task("job", _ -> new CountDownLatch(1).await()));
            members.add(new Member(place, locks, job, receipts));
        }
        boolean _ = awaitThat(() -> members.stream().allMatch(member -> member.locks.members() == NODES));
    }

    private void changed(Transition transition) {
        if (transition.to() == State.RUNNING) {
            paper.line(
                    Ink.LOUD,
                    transition.node() + " starts the loop with token "
                            + transition.token().orElse(0));
        } else if (transition.from().hasChild() && !transition.to().hasChild()) {
            paper.line(Ink.PLAIN, transition.node() + " has stopped the loop");
        } else if (transition.to() == State.STOPPING) {
            paper.line(Ink.FAINT, transition.node() + " is stopping the loop, with the reason " + transition.reason());
        }
        news.add(transition);
    }

    private void receipt(String name, AtomicInteger receipts, Overlap overlap) {
        paper.line(
                Ink.FAINT,
                name + " reports the overlap: " + overlap.winner().node() + " goes on, "
                        + overlap.loser().node() + " was stopped, both ran for "
                        + overlap.length().toMillis() + " ms");
        receipts.incrementAndGet();
        news.add(overlap);
    }

    private void split(List<Member> there) {
        List<Member> here =
                members.stream().filter(member -> !there.contains(member)).toList();
        paper.line(Ink.BAD, "! the network splits: " + names(here) + " | " + names(there));
        for (Member one : here) {
            for (Member other : there) {
                one.at.filter.addIgnoreMember(other.at.channel.getAddress());
                other.at.filter.addIgnoreMember(one.at.channel.getAddress());
            }
        }
    }

    private void heal() {
        paper.line(Ink.BAD, "! the network heals");
        places.forEach(place -> place.filter.resetIgnoredMembers());
    }

    private static String names(List<Member> of) {
        return String.join(", ", of.stream().map(Member::name).toList());
    }

    private List<Member> others(Member than) {
        return members.stream().filter(member -> !member.equals(than)).toList();
    }

    /** Waits until {@code count} members run the loop, and returns them. */
    private List<Member> await(int count) throws InterruptedException {
        boolean _ = awaitThat(() -> members.stream().filter(Member::runs).count() == count);
        return members.stream().filter(Member::runs).toList();
    }

    private boolean awaitThat(BooleanSupplier what) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!what.getAsBoolean()) {
            if (System.nanoTime() > end) {
                paper.line(Ink.BAD, "timed out: the next step did not happen within " + TIMEOUT_SECONDS + " s");
                return false;
            }
            Object _ = news.poll(200, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    /** For people, who want to see what it is like now. */
    private static void look() throws InterruptedException {
        TimeUnit.SECONDS.sleep(2);
    }

    /** Standbys first, so that nobody takes over. */
    private void stop() {
        members.stream().filter(member -> !member.runs()).forEach(member -> member.job.close());
        members.forEach(member -> member.job.close());
        members.forEach(member -> member.locks.close());
    }
}
