/** Makes a lock service of any store that can compare and set a record. */
@org.jspecify.annotations.NullMarked
module dev.highlander.store {
    requires transitive dev.highlander.core;
    requires static transitive org.jspecify;

    exports dev.highlander.store.spi;
}
