package dev.highlander.drills;

import dev.highlander.drills.NodeArguments.Mode;
import java.util.ArrayList;
import java.util.List;

/** Runs one child while it has the key. The child writes to the log of its node. */
public sealed interface Program {
    /** The words that start it. */
    List<String> words(NodeArguments arguments);

    /**
     * Whether it waits for the key.
     *
     * @param logged whether its log says so
     * @param said the text of its standard streams
     */
    default boolean isReady(boolean logged, String said) {
        return logged;
    }

    /** Whether its log shows when it got the key and gave it up. Its JVM then also writes down which classes it loads. */
    boolean tellsStages();

    /**
     * A class with a main method.
     *
     * @param main takes {@link NodeArguments}
     * @param mode what it runs
     * @param heap the most megabytes of its heap
     * @param tellsStages whether it has a {@link StageLog}
     */
    record OfClass(Class<?> main, Mode mode, int heap, boolean tellsStages) implements Program {
        @Override
        public List<String> words(NodeArguments arguments) {
            List<String> words = new ArrayList<>(JavaCommand.of(main, heap, arguments.words()));
            if (tellsStages) {
                words.addAll(1, LoadedClasses.optionsFor(arguments.log()));
            }
            return words;
        }
    }

    /**
     * {@code highlander run}, with a command that starts fast.
     *
     * @param launcher the program that starts {@code highlander}
     * @param listen the value of that option
     * @param options further options
     */
    record OfCommand(String launcher, String listen, List<String> options) implements Program {
        public OfCommand(String launcher, String listen) {
            this(launcher, listen, List.of());
        }

        @Override
        public List<String> words(NodeArguments arguments) {
            List<String> words = new ArrayList<>(List.of(launcher, "run", "--key", "job"));
            words.addAll(List.of("--node", arguments.name(), "--locks", arguments.url(), "--listen", listen));
            words.addAll(List.of("--lease", arguments.lease().length().toMillis() + "ms", "--allow-visible-password"));
            words.addAll(options);
            words.addAll(List.of(
                    "--", "perl", "-e", CommandDrill.COMMAND, arguments.log().toString()));
            return words;
        }

        @Override
        public boolean isReady(boolean logged, String said) {
            return said.contains("standing by");
        }

        @Override
        public boolean tellsStages() {
            return false;
        }
    }
}
