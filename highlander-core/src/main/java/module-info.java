/**
 * Runs a loop, a scheduled job or a service on one node at a time, and starts it on another node if that one fails.
 *
 * <pre>{@code
 * try (Highlander highlander = Highlander.connect("postgres://app@db/orders")) {
 *     highlander.schedule("report", Schedule.cron("30 2 * * *"), run -> report(run.tick()));
 *     highlander.run("mail-relay", term -> {
 *         while (true) {
 *             Mail mail = outbox.take();
 *             term.ensureHeld(); // throws if another node may have taken over
 *             send(mail);
 *         }
 *     }).await();
 * }
 * }</pre>
 *
 * <p>Run this in each of your processes, with the library for your lock service, here {@code highlander-postgres}. <b>If a process loses
 * its key and its task ignores the interrupt for 3 s, Highlander halts that JVM,</b> because another one is about to start the task.
 *
 * <h2>For applications</h2>
 *
 * <p>Most programs need only these types:
 *
 * <ul>
 *   <li>{@link dev.highlander.Highlander} connects, and starts loops and jobs. Read its page first.
 *   <li>{@link dev.highlander.Term} tells a task whether its node still holds the key.
 *   <li>{@link dev.highlander.Singleton} lets you watch, await and close what you have started.
 *   <li>{@link dev.highlander.job.Schedule} says when a job is due.
 *   <li>{@link dev.highlander.job.JobSpec} gives a job a time limit or retries.
 *   <li>{@link dev.highlander.job.Run} tells a job's task for which time it was due.
 *   <li>{@link dev.highlander.lock.LockSettings} sets the namespace, the node's name and the lease.
 *   <li>{@link dev.highlander.supervisor.ChildSpec} describes a task or a component, with its restart and its stop.
 *   <li>{@link dev.highlander.supervisor.Supervisor} runs several tasks together.
 * </ul>
 *
 * <p>In Spring Boot, use {@code @ClusterSingleton} from {@code highlander-spring-boot} instead.
 *
 * <h2>For authors of lock services</h2>
 *
 * <p>The packages {@link dev.highlander.spi} and {@link dev.highlander.time}, and most of {@link dev.highlander.lock}, are for connecting
 * Highlander to another kind of database. An application can ignore them.
 */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules in a qualified export do not exist yet when this one is compiled
module dev.highlander.core {
    requires static java.logging;
    requires static java.management;
    requires static transitive org.jspecify;

    exports dev.highlander;
    exports dev.highlander.job;
    exports dev.highlander.lock;
    exports dev.highlander.spi;
    exports dev.highlander.supervisor;
    exports dev.highlander.internal.access to
            dev.highlander.jdbc,
            dev.highlander.page,
            dev.highlander.postgres,
            dev.highlander.store;
    exports dev.highlander.internal.clash to
            dev.highlander.jdbc,
            dev.highlander.postgres,
            dev.highlander.spring,
            dev.highlander.store;
    exports dev.highlander.internal.crypto to
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.mongodb,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.store;
    exports dev.highlander.internal.database to
            dev.highlander.jdbc,
            dev.highlander.postgres;
    exports dev.highlander.internal.health to
            dev.highlander.micrometer,
            dev.highlander.spring;
    exports dev.highlander.internal.job to
            dev.highlander.spring;
    exports dev.highlander.internal.job.record to
            dev.highlander.micrometer,
            dev.highlander.page,
            dev.highlander.spring;
    exports dev.highlander.internal.job.schedule to
            dev.highlander.spring;
    exports dev.highlander.internal.lifeline to
            dev.highlander.postgres;
    exports dev.highlander.internal.log to
            dev.highlander.spring;
    exports dev.highlander.internal.request to
            dev.highlander.micrometer,
            dev.highlander.spring;
    exports dev.highlander.internal.reservation to
            dev.highlander.jdbc,
            dev.highlander.micrometer,
            dev.highlander.spring;
    exports dev.highlander.internal.settings to
            dev.highlander.cluster,
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.spring;
    exports dev.highlander.internal.shared to
            dev.highlander.cluster,
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.mongodb,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.spring,
            dev.highlander.store;
    exports dev.highlander.internal.singleton to
            dev.highlander.jdbc,
            dev.highlander.spring;
    exports dev.highlander.internal.singleton.hints to
            dev.highlander.spring;
    exports dev.highlander.internal.singleton.report to
            dev.highlander.spring;
    exports dev.highlander.internal.node to
            dev.highlander.page,
            dev.highlander.spring;
    exports dev.highlander.internal.supervisor to
            dev.highlander.spring;
    exports dev.highlander.internal.thread to
            dev.highlander.cluster,
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.mongodb,
            dev.highlander.page,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.spring,
            dev.highlander.store;
    exports dev.highlander.internal.verdict to
            dev.highlander.page;
    exports dev.highlander.time;

    uses dev.highlander.spi.LockServiceProvider;
    uses dev.highlander.spi.PodLabel.Provider;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.internal.files.FileProvider;
}
