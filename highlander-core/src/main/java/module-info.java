/** Runs a child on one node at a time, supervises it, and starts it elsewhere when its node dies. */
@org.jspecify.annotations.NullMarked
@SuppressWarnings("module") // the modules in a qualified export do not exist yet when this one is compiled
module dev.highlander.core {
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
    exports dev.highlander.internal.crypto to
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.mongodb,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.store;
    exports dev.highlander.internal.health to
            dev.highlander.micrometer,
            dev.highlander.spring;
    exports dev.highlander.internal.job to
            dev.highlander.spring;
    exports dev.highlander.internal.job.record to
            dev.highlander.micrometer,
            dev.highlander.page;
    exports dev.highlander.internal.job.schedule to
            dev.highlander.spring;
    exports dev.highlander.internal.lifeline to
            dev.highlander.postgres;
    exports dev.highlander.internal.log to
            dev.highlander.spring;
    exports dev.highlander.internal.reservation to
            dev.highlander.jdbc,
            dev.highlander.micrometer;
    exports dev.highlander.internal.shared to
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.mongodb,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.spring,
            dev.highlander.store;
    exports dev.highlander.internal.singleton to
            dev.highlander.page,
            dev.highlander.spring;
    exports dev.highlander.internal.thread to
            dev.highlander.cluster,
            dev.highlander.jdbc,
            dev.highlander.kubernetes,
            dev.highlander.mongodb,
            dev.highlander.page,
            dev.highlander.postgres,
            dev.highlander.redis,
            dev.highlander.spring;
    exports dev.highlander.internal.verdict to
            dev.highlander.page;
    exports dev.highlander.time;

    uses dev.highlander.spi.LockServiceProvider;
    uses dev.highlander.spi.PodLabel.Provider;

    provides dev.highlander.spi.LockServiceProvider with
            dev.highlander.internal.files.FileProvider;
}
