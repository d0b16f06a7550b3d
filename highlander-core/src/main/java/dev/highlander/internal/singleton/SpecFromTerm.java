package dev.highlander.internal.singleton;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.TermTask;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.time.Time;
import java.util.function.Function;

/**
 * A recipe for tasks and trees that are made from their term.
 *
 * @param isTask whether the child is a task. A tree may start processes, and takes a while to come up
 */
public record SpecFromTerm(Function<? super Term, ChildSpec> child, boolean isTask) implements TermStart {
    public static SpecFromTerm task(String id, TermTask body) {
        return new SpecFromTerm(term -> ChildSpec.task(id, () -> body.run(term)), true);
    }

    @Override
    public Child start(Term term) throws Exception {
        return child.apply(term).start().start();
    }

    @Override
    public Child start(Term term, Time time) throws Exception {
        return child.apply(term).start().start(time);
    }

    @Override
    public boolean diesWithProcess() {
        return isTask;
    }

    @Override
    public boolean isPrompt() {
        return isTask;
    }
}
