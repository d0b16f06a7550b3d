package dev.highlander.internal.singleton.hints;

import dev.highlander.Term;
import dev.highlander.TermStart;
import dev.highlander.internal.placement.Mobility;
import dev.highlander.internal.singleton.StartWithTerm;
import dev.highlander.supervisor.Child;
import dev.highlander.supervisor.ChildSpec;
import dev.highlander.supervisor.Shutdown;
import java.util.Optional;

/**
 * Declares a child to be a job of {@code highlander agent}. The recipe is unwrapped when the singleton opens.
 *
 * @param file names one job file on one machine
 * @param mobility {@code BUSY} for a scheduled job, and {@code OPENS} or {@code STAYS} for a daemon
 * @param machine the jobs that this one shares its machine with
 */
public record AgentJobRecipe(TermStart recipe, String file, Mobility mobility, Optional<SameMachineGroup> machine)
        implements TermStart {

    /** {@code child} must have a recipe that needs a term. */
    public static ChildSpec wrap(ChildSpec child, String file, Mobility mobility, Optional<SameMachineGroup> machine) {
        StartWithTerm start = (StartWithTerm) child.start();
        return child.start(new StartWithTerm(child.id(), new AgentJobRecipe(start.recipe(), file, mobility, machine)));
    }

    /** The child for the key that the jobs of {@code machine} share. */
    public static ChildSpec sharedKey(SameMachineGroup machine, String file, Mobility mobility) {
        String id = machine.key().toString();
        return ChildSpec.of(
                        id, new StartWithTerm(id, new AgentJobRecipe(machine, file, mobility, Optional.of(machine))))
                .shutdown(Shutdown.forEver());
    }

    @Override
    public Child start(Term term) {
        throw new IllegalStateException("The spec of an agent's job can't be started directly.");
    }
}
