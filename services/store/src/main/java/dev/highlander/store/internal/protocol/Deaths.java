package dev.highlander.store.internal.protocol;

import java.util.HashSet;
import java.util.Set;

/**
 * The rules for certificates of death. A take has an <em>announcement</em>, which names the processes that its child can't outlive. Once
 * all of them are dead, that one version of the key may be taken. Only the runner can read an announcement.
 *
 * <p>This class is not final, so that tests can drop each rule.
 */
class Deaths {
    private final StepActions actions;
    private final Set<Long> mortalClaims = new HashSet<>();
    private final Set<String> dead = new HashSet<>();
    private final Set<String> watched = new HashSet<>();
    private String own = "";

    Deaths(StepActions actions) {
        this.actions = actions;
    }

    void claim(long claim, boolean diesWithProcess) {
        if (diesWithProcess) {
            mortalClaims.add(claim);
        }
    }

    void withdraw(long claim) {
        mortalClaims.remove(claim);
    }

    void announce(String announcement) {
        own = announcement;
    }

    /** The announcement of a take for this claim. Empty if its child may outlive this node's processes. */
    String announcement(long claim) {
        return mortalClaims.contains(claim) ? own : "";
    }

    /** Another claim may have come first since the take, or a guard may have been replaced. */
    boolean isAnnouncedFor(long claim, ParsedRecord key) {
        return announced(key).equals(announcement(claim));
    }

    /** An unsealed key may have the announcement of an older term: a copy does, and another elector leaves it in place. */
    String announced(ParsedRecord key) {
        return key.isSealed() ? key.content().fact(ParsedRecord.ANNOUNCEMENT) : "";
    }

    /** Watches the announcements of the keys that this node waits for, and forgets all others. */
    void watch(Set<String> announcements) {
        Set<String> wanted = new HashSet<>(announcements);
        wanted.remove("");
        wanted.remove(own);
        if (!wanted.equals(watched)) {
            watched.clear();
            watched.addAll(wanted);
            dead.retainAll(wanted);
            actions.add(new Action.Watch(Set.copyOf(wanted)));
        }
    }

    void certified(String announcement) {
        if (watched.contains(announcement)) {
            dead.add(announcement);
        }
    }

    /** Whether the child of the term in {@code key} is down. This says nothing about the other keys of its life. */
    boolean hasEnded(ParsedRecord key) {
        return dead.contains(announced(key));
    }
}
