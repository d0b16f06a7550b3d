package dev.highlander.internal.singleton;

import dev.highlander.internal.singleton.SingletonMachine.Event;
import dev.highlander.internal.singleton.SingletonMachine.Policy;
import dev.highlander.supervisor.Exit;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What the decisions about one key cost, without threads, locks or a child. */
@NullMarked
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class SingletonMachineBenchmark {
    private static final Event[] TERM = {
        new Event.Wake(),
        new Event.Granted(),
        new Event.Startable(),
        new Event.Started(),
        new Event.Ended(Exit.completed())
    };

    private final SingletonMachine machine =
            new SingletonMachine(new Policy(5, 3, 1, true, (exit, ranFor, now) -> new SingletonMachine.Next.Later(0)));

    private long now;

    /** From the claim to the release: five events. */
    @Benchmark
    public int term() {
        int commands = 0;
        for (Event event : TERM) {
            commands += machine.on(event, ++now, now + 1000).size();
        }
        return commands;
    }
}
