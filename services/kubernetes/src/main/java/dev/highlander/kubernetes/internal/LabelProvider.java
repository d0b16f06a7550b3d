package dev.highlander.kubernetes.internal;

import dev.highlander.lock.LockSettings;
import dev.highlander.spi.PodLabel;
import dev.highlander.spi.ServiceUrl;
import java.nio.file.Path;
import java.util.Map;

/** Checks the text of a label, and finds the pod of this process and its API server. */
public final class LabelProvider implements PodLabel.Provider {
    static final String NAME_THE_POD = "Set the variable POD_NAME to the pod's metadata.name, with a fieldRef.";

    private static final String API = "POD_API_URL";
    private static final String WORD = "[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?";
    private static final String WORD_RULE =
            " at most 63 letters, digits, dashes, underscores and dots, with a letter or digit at both ends";
    private static final String DOMAIN = "[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*";
    /** Kubernetes allows 253 characters, and the label's annotation needs some of them. */
    private static final int MAX_PREFIX_LENGTH = 230;

    private final Path account;

    /** Called by the service loader. */
    public LabelProvider() {
        this(ApiServerConfig.ACCOUNT);
    }

    LabelProvider(Path account) {
        this.account = account;
    }

    @Override
    public PodLabel of(String label, Map<String, String> environment) {
        String[] parts = label.split("=", 2);
        if (parts.length < 2 || parts[1].isEmpty()) {
            throw invalid(label, "has no value. Write NAME=VALUE, such as runs-the-relay=yes.");
        }
        int slash = parts[0].indexOf('/');
        if (slash > MAX_PREFIX_LENGTH
                || (slash >= 0 && !parts[0].substring(0, slash).matches(DOMAIN))) {
            throw invalid(
                    label,
                    "has an invalid prefix. Before the slash, write a domain in lower case, of at most "
                            + MAX_PREFIX_LENGTH + " characters.");
        }
        if (!parts[0].substring(slash + 1).matches(WORD)) {
            throw invalid(label, "has an invalid name. Write" + WORD_RULE + ".");
        }
        if (!parts[1].matches(WORD)) {
            throw invalid(label, "has an invalid value. Write one label, whose value has" + WORD_RULE + ".");
        }
        ApiServerConfig config = access(label, environment);
        return new KubernetesLabel(parts[0], parts[1], pod(environment), config);
    }

    private ApiServerConfig access(String label, Map<String, String> environment) {
        String url = environment.getOrDefault(API, "").strip();
        if (url.isEmpty()
                && environment.getOrDefault("KUBERNETES_SERVICE_HOST", "").isEmpty()) {
            throw invalid(
                    label,
                    "needs a pod, and KUBERNETES_SERVICE_HOST is not set. Leave the label out where the program runs"
                            + " outside Kubernetes.");
        }
        KubernetesProvider urls = new KubernetesProvider();
        if (!url.isEmpty() && !urls.accepts(url)) {
            throw new IllegalArgumentException(
                    "The variable " + API + " does not begin with kubernetes:. Correct it, or remove it in a pod.");
        }
        try {
            return ApiServerConfig.of(
                    ServiceUrl.of(LockSettings.of(url.isEmpty() ? urls.example() : url), urls), environment, account);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "The pod label needs access to the API server, through the pod's service account or the URL in "
                            + API + ". " + e.getMessage(),
                    e);
        }
    }

    /** The host name is the pod's name, unless the pod has {@code hostNetwork} or a {@code hostname} of its own. */
    private static String pod(Map<String, String> environment) {
        String variable = environment.getOrDefault("POD_NAME", "").isBlank() ? "HOSTNAME" : "POD_NAME";
        String pod = environment.getOrDefault(variable, "").strip();
        if (pod.isEmpty()) {
            throw new IllegalArgumentException(
                    "The name of this pod is unknown, because neither POD_NAME nor HOSTNAME is set. " + NAME_THE_POD);
        }
        if (pod.length() > 253 || !pod.matches(DOMAIN)) {
            throw new IllegalArgumentException(
                    variable + " is " + quoted(pod) + ", which is not the name of a pod. " + NAME_THE_POD);
        }
        return pod;
    }

    private static IllegalArgumentException invalid(String label, String why) {
        return new IllegalArgumentException("The pod label " + quoted(label) + " " + why);
    }

    private static String quoted(String text) {
        return "\"" + text.replaceAll("\\p{Cntrl}", "?") + "\"";
    }
}
