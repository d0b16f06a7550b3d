package dev.highlander.postgres.internal.protocol;

import dev.highlander.internal.lifeline.Announcement;
import dev.highlander.internal.lifeline.Certificates;
import dev.highlander.internal.lifeline.Certificates.Event;
import dev.highlander.time.Time;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** What {@code LifelineCaller} is to a real process: carries out what the real {@link Certificates} ask for. */
final class SimCertifier {
    private final SimWorld world;
    private final SimLifelines network;
    private final SimNode node;
    private final SimProcess process;
    private final SimTalk talk;
    private final Time time;
    private final Certificates certificates;
    private final Map<Long, SimLifelines.Line> lines = new HashMap<>();
    private SimWorld.Event timer;

    SimCertifier(SimWorld world, SimLifelines network, SimNode node, SimProcess process, SimTalk talk, Time time) {
        this.world = world;
        this.network = network;
        this.node = node;
        this.process = process;
        this.talk = talk;
        this.time = time;
        this.certificates = network.certificates(process);
    }

    void watch(Set<Announcement> names) {
        world.at(world.now() + process.threadDelay(), process, () -> {
            on(new Event.Watch(names));
        });
    }

    private long now() {
        long leap = time.leap();
        return time.nanos() + leap;
    }

    private void on(Event event) {
        for (Certificates.Action action : certificates.on(event, now())) {
            if (action instanceof Certificates.Action.Dial dial) {
                long number = dial.connection();
                lines.put(number, network.dial(node, process, dial.to(), new Told(number)));
            } else if (action instanceof Certificates.Action.Challenge challenge) {
                network.challenge(lines.get(challenge.connection()), challenge.bytes());
            } else if (action instanceof Certificates.Action.HangUp hangUp) {
                SimLifelines.Line line = lines.remove(hangUp.connection());
                if (line != null) {
                    network.hangUp(line);
                }
            } else if (action instanceof Certificates.Action.HungUp gone) {
                talk.post(conversation -> conversation.hungUp(gone.process()));
            } else if (action instanceof Certificates.Action.CertifiedDead certified) {
                network.certified(process, certified.process());
                talk.post(conversation -> conversation.certified(certified.process()));
            }
        }
        wakeUp();
    }

    private void wakeUp() {
        if (timer != null) {
            timer.cancel();
        }
        long wake = certificates.wakeAt();
        if (wake != Long.MAX_VALUE) {
            long left = Math.max(SimWorld.MILLI, wake - now());
            timer = world.byTheClock(Time.plus(process.local(), left), 0, process, () -> {
                on(new Event.Wake());
            });
        }
    }

    private final class Told implements SimLifelines.Caller {
        private final long number;

        Told(long number) {
            this.number = number;
        }

        @Override
        public void connected(InetSocketAddress from) {
            on(new Event.Connected(number, from));
        }

        @Override
        public void answered(byte[] answer) {
            on(new Event.Answered(number, answer));
        }

        @Override
        public void ended(boolean orderly) {
            on(new Event.Ended(number, orderly));
        }

        @Override
        public void refused() {
            on(new Event.Refused(number));
        }

        @Override
        public void failed() {
            on(new Event.Failed(number));
        }
    }
}
