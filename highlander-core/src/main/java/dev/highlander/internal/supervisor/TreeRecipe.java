package dev.highlander.internal.supervisor;

import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Start;
import java.util.Collection;
import java.util.stream.Stream;

/** A recipe for a tree whose children are known before it starts. None can be added later, because nobody gets its {@code Supervisor}. */
public interface TreeRecipe extends Start {
    Collection<ChildSpec> children();

    @Override
    default boolean diesWithProcess() {
        return children().stream().allMatch(child -> child.start().diesWithProcess());
    }

    /** Returns the children of {@code spec} at every depth, and {@code spec} itself. Each tree comes after its children. */
    static Stream<ChildSpec> bottomUp(ChildSpec spec) {
        return spec.start() instanceof TreeRecipe tree
                ? Stream.concat(tree.children().stream().flatMap(TreeRecipe::bottomUp), Stream.of(spec))
                : Stream.of(spec);
    }
}
