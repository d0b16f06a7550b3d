package dev.highlander.internal.settings;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A variable that nothing has replaced in the value of a setting, such as Spring's {@code ${STAGE}} or Kubernetes' {@code $(STAGE)}.
 * Callers report it but keep the value, because running nodes may rely on it.
 *
 * @param message names the setting, the consequence and the remedy, and shows no part of a credential
 * @param isGuessableSecret whether a cluster's secret is nothing but that variable
 */
public record UnresolvedVariable(String message, boolean isGuessableSecret) {
    private static final String NAME = "[A-Za-z_][\\w.\\[\\]-]*+";
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{" + NAME + "(:[^}\\p{Cntrl}]*+)?}|\\$\\(" + NAME + "\\)");
    private static final Pattern SECRET_IN_URL = Pattern.compile("[?&]secret=(" + VARIABLE + ")(&|$)");

    private static final String CORRECT = "Set the variable, or write the value itself.";
    private static final String STOP_ALL =
            "Stop all nodes before you correct it, because a rolling change can run two copies.";

    /** The meaning of a setting, which decides the consequence. */
    public enum Kind {
        NODE(
                false,
                "so all nodes with this setting have the same name, and a drain of one drains them all. " + CORRECT),
        /** Decides which nodes exclude each other, as a namespace does. */
        SCOPE(false, "so this node does not exclude the nodes that have the variable. " + STOP_ALL),
        SECRET(true, "so this node can't join the nodes that have the variable. " + STOP_ALL),
        /** Names a lock service, and may contain a password or a secret. */
        URL(true, "so this node may not exclude the nodes that have the variable. " + STOP_ALL),
        LOGIN(true, "so the login may fail. " + CORRECT),
        OTHER(false, "so the setting does not have the intended value. " + CORRECT);

        /** A real password may contain text that looks like a variable. */
        private final boolean hidesVariable;

        private final String consequence;

        Kind(boolean hidesVariable, String consequence) {
            this.hidesVariable = hidesVariable;
            this.consequence = consequence;
        }
    }

    /** Returns the first variable in {@code value}. {@code setting} is the name under which the user has given that value. */
    public static Optional<UnresolvedVariable> find(String setting, Kind kind, String value) {
        Matcher variable = VARIABLE.matcher(value);
        if (!variable.find()) {
            return Optional.empty();
        }
        boolean isGuessable = (kind == Kind.SECRET && variable.group().equals(value.strip()))
                || (kind == Kind.URL && SECRET_IN_URL.matcher(value.strip()).find());
        String what = kind.hidesVariable ? "an unresolved variable" : "the unresolved variable " + variable.group();
        String consequence = isGuessable ? "so anybody can guess the cluster's secret. " + STOP_ALL : kind.consequence;
        return Optional.of(new UnresolvedVariable(
                setting + " contains " + what + ". It is taken literally, " + consequence, isGuessable));
    }
}
