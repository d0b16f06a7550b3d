package dev.highlander.cli.run;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The surroundings of {@code highlander run} itself, as they were before the launcher changed them.
 *
 * @param withheld the variables that the command must not inherit
 */
record Inherited(Set<String> withheld) implements Surroundings {
    /**
     * The prefix under which the launcher saves a variable that it changes for highlander's JVM, such as
     * {@code JAVA_TOOL_OPTIONS}. An empty value means that the variable was not set.
     */
    private static final String GIVEN = "HIGHLANDER_GIVEN_";

    /**
     * Holds the variables that the launcher's shell would drop, in the format of {@code /proc/PID/environ}, encoded in Base64.
     */
    private static final String ODD = "HIGHLANDER_ODD_VARIABLES";

    @Override
    public ProcessBuilder prepare(List<String> words) {
        ProcessBuilder builder = new ProcessBuilder(words).inheritIO();
        Map<String, String> variables = builder.environment();
        variables.keySet().removeAll(withheld);
        variables.keySet().removeAll(ServiceManager.VARIABLES);
        variables.remove(IgnoredSignals.VARIABLE);
        giveBack(variables);
        return builder;
    }

    @Override
    public OutputStream output(Map<String, String> variables) {
        return new FileOutputStream(FileDescriptor.out) {
            @Override
            public void close() {} // the next start writes there too
        };
    }

    /** The charset in which Java writes the arguments and the environment of a process. */
    static Charset ofSystem() {
        return Charset.forName(System.getProperty("native.encoding", "UTF-8"));
    }

    private static void giveBack(Map<String, String> variables) {
        String odd = variables.remove(ODD);
        if (odd != null) {
            String text = new String(Base64.getDecoder().decode(odd), ofSystem());
            for (String variable : text.split("\0", -1)) {
                int equals = variable.indexOf('=');
                if (equals > 0) {
                    variables.put(variable.substring(0, equals), variable.substring(equals + 1));
                }
            }
        }
        for (String given : List.copyOf(variables.keySet())) {
            if (given.startsWith(GIVEN)) {
                String name = given.substring(GIVEN.length());
                String value = variables.remove(given);
                if (value == null || value.isEmpty()) {
                    variables.remove(name);
                } else {
                    variables.put(name, value);
                }
            }
        }
    }
}
