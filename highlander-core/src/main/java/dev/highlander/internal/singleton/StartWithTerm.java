package dev.highlander.internal.singleton;

import dev.highlander.TermStart;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.Start;

/**
 * Lets a {@link dev.highlander.supervisor.ChildSpec} carry a recipe that needs a term. Without a term it refuses to
 * start.
 *
 * @param id the id of the child
 * @param recipe the recipe that starts the child
 */
public record StartWithTerm(String id, TermStart recipe) implements Start {
    @Override
    public boolean isHandedTerm() {
        return true;
    }

    @Override
    public boolean diesWithProcess() {
        return recipe.diesWithProcess();
    }

    @Override
    public boolean isPrompt() {
        return recipe.isPrompt();
    }

    @Override
    public Child start() {
        throw new IllegalStateException("The spec " + id + " needs a Term, so it can't be started directly."
                + " Give its spec to Highlander.start, or to Highlander.wrap before a supervisor starts it.");
    }
}
