/** Tools for tests: the contract of lock services, fake locks, a manual clock, and a JUnit extension. */
@org.jspecify.annotations.NullMarked
module dev.highlander.testkit {
    requires transitive dev.highlander.core;
    requires org.assertj.core;
    requires static transitive org.jspecify;
    requires transitive org.junit.jupiter.api;

    exports dev.highlander.testkit;
}
