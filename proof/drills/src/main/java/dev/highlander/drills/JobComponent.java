package dev.highlander.drills;

import dev.highlander.Term;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.ManagedComponent;

/** Runs a {@link Job} on a thread of its own. It has no lambda in its start, because linking one would delay the first line. */
final class JobComponent implements ManagedComponent, Runnable {
    private final Job job;
    private final long token = Term.current().orElseThrow().token();
    private final Thread thread = new Thread(this, "work");

    private JobComponent(Job job) {
        this.job = job;
    }

    static ChildSpec spec(String id, Job job) {
        return ChildSpec.component(id, () -> new JobComponent(job));
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void run() {
        job.run(token);
    }

    @Override
    public void stop() throws InterruptedException {
        thread.interrupt();
        thread.join();
    }
}
