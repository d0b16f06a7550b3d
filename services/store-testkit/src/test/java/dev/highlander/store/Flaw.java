package dev.highlander.store;

/** One mistake of a {@link FlawedStore}, and the test of the contract that finds it. */
enum Flaw {
    TRIMS_TEXTS("a_content_is_kept"),
    KEEPS_OLD_FACTS("a_content_is_kept"),
    CREATION_OVERWRITES("a_creation_needs"),
    REPLACES_ANY_VERSION("a_replacement_and_a_deletion"),
    DELETES_ANY_VERSION("a_replacement_and_a_deletion"),
    REPLACEMENT_CREATES("a_deleted_record"),
    BATCH_REPLACES_ANY_VERSION("each_change_of_a_batch"),
    BATCH_ENDS_AT_A_CONFLICT("each_change_of_a_batch"),
    VERSION_IS_A_HASH("a_version_never_repeats"),
    VERSIONS_BEGIN_ANEW("a_version_never_repeats"),
    BIRTH_IS_THE_NAME("a_birth_is_new"),
    BIRTH_IS_THE_VERSION("a_birth_is_new"),
    COMPARES_AND_SETS_IN_TWO_STEPS("exactly_one_of_concurrent"),
    CACHES_READS("a_read_includes"),
    READS_UNNAMED_RECORDS("a_read_of_several"),
    LISTS_TWO_SHELVES("lists_and_views"),
    VIEW_OMITS_DELETIONS("a_view_shows_all"),
    TORN_VIEW("no_key_in_a_view"),
    EDIT_KEEPS_THE_VERSION("an_edit_by_hand"),
    IGNORES_INTERRUPTS("an_interrupt_ends"),
    OUTAGE_LOOKS_EMPTY("each_request_fails"),
    NEVER_CONNECTS_AGAIN("each_request_fails");

    /** The beginning of the test's name. */
    final String test;

    Flaw(String test) {
        this.test = test;
    }

    /** Whether the test finds this flaw by waiting in vain. */
    boolean exhaustsPatience() {
        return this == VIEW_OMITS_DELETIONS || this == IGNORES_INTERRUPTS || this == NEVER_CONNECTS_AGAIN;
    }
}
