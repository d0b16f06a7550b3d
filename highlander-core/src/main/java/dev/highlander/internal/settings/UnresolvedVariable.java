package dev.highlander.internal.settings;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A variable that nothing has replaced in the value of a setting, such as Spring's {@code ${STAGE}} or Kubernetes' {@code $(STAGE)}.
 * Its sentences name the setting, and show no part of a credential.
 *
 * @param text the variable as it is written. Do not show it, because it may be part of a password
 * @param warning for a program that takes the value literally
 * @param harm why a node must not start with this value; empty if it may. {@link #REMEDY} follows it
 */
public record UnresolvedVariable(String text, String warning, Optional<String> harm) {
    /** Nodes that all lack the variable exclude each other, but not the first node that gets it. */
    public static final String REMEDY =
            "Set the variable. If other nodes already run without it, stop them first, or two copies will run.";

    private static final String NAME = "[A-Za-z_][\\w.\\[\\]-]*+";
    private static final Pattern VARIABLE =
            Pattern.compile("\\$\\{" + NAME + "(:[^}\\p{Cntrl}]*+)?}|\\$\\(" + NAME + "\\)");
    private static final Pattern SECRET_IN_URL = Pattern.compile("[?&]secret=(" + VARIABLE + ")(&|$)");

    private static final String OF_CLIENT =
            "(?=[\\w.-]*?(?:user|password|pwd|secret|app(?:lication)?_?name))[\\w.-]++=";

    /** The login before a host, and the parameters with a credential or the client's name. Some drivers separate those with semicolons. */
    private static final Pattern CLIENT_PARTS =
            Pattern.compile("(?i)(?<=(?<!file)://|:thin:)[^?]*@|[?&]" + OF_CLIENT + "[^&]*+|;" + OF_CLIENT + "[^;]*+");

    private static final String CORRECT = "Set the variable, or write the value itself.";
    private static final String STOP_ALL =
            "Stop all nodes before you correct it, because a rolling change can run two copies.";

    /** The meaning of a setting, which decides the consequence. */
    public enum Kind {
        NODE(
                false,
                "so all nodes with this setting have the same name, and a drain of one drains them all. " + CORRECT),
        /** Decides which nodes exclude each other, as a namespace does. */
        SCOPE(false, "so it leads to other keys than those of the nodes that have the variable. " + STOP_ALL),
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
        String text = firstIn(value).orElse(null);
        if (text == null) {
            return Optional.empty();
        }
        String contains = setting + " contains "
                + (kind.hidesVariable ? "an unresolved variable" : "the unresolved variable " + text);
        String literally = contains + ". It is taken literally, ";
        Matcher secret = SECRET_IN_URL.matcher(value.strip());
        boolean isSecretOfUrl = kind == Kind.URL && secret.find();
        if (isSecretOfUrl || (kind == Kind.SECRET && text.equals(value.strip()))) {
            return Optional.of(new UnresolvedVariable(
                    isSecretOfUrl ? secret.group(1) : text,
                    literally + "so anybody can guess the cluster's secret. " + STOP_ALL,
                    Optional.of(contains + ", so anybody could guess the cluster's secret.")));
        }
        Optional<String> inPlace = switch (kind) {
            case SCOPE -> Optional.of(text);
            case URL -> firstIn(CLIENT_PARTS.matcher(value).replaceAll(""));
            default -> Optional.empty();
        };
        return Optional.of(new UnresolvedVariable(
                inPlace.orElse(text),
                literally + (kind == Kind.URL && inPlace.isEmpty() ? Kind.OTHER : kind).consequence,
                inPlace.map(_ -> contains + ", so this node would not exclude the nodes that have that variable.")));
    }

    private static Optional<String> firstIn(String value) {
        Matcher variable = VARIABLE.matcher(value);
        return variable.find() ? Optional.of(variable.group()) : Optional.empty();
    }

    /** The {@link #harm} and its remedy. */
    public Optional<String> refusal() {
        return harm.map(what -> what + " " + REMEDY);
    }

    @Override
    public String toString() {
        return warning;
    }
}
