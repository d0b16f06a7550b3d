package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.spi.PodLabel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A label that can't work is refused before anything starts. Nothing here connects. */
class LabelTextTest {
    private static final String API = "kubernetes:http://127.0.0.1:1?kubernetes-namespace=shop";
    private static final Map<String, String> POD = Map.of("POD_API_URL", API, "HOSTNAME", "relay-1");

    @Test
    void takes_what_kubernetes_takes() {
        for (String label : List.of("a=b", "example.com/Runs_here.1=Yes-1", "x".repeat(63) + "=" + "y".repeat(63))) {
            assertThat(PodLabel.of(label, POD)).hasToString(label);
        }
    }

    @Test
    void says_which_part_of_a_label_is_wrong() {
        Map.of(
                        "has no value", List.of("", "leader", "leader=", "role: leader"),
                        "has an invalid prefix", List.of("/a=b", "Example.com/a=b", "x".repeat(231) + "/a=b"),
                        "has an invalid name", List.of("=b", "a =b", "-a=b", "a/b/c=d", "x".repeat(64) + "=b"),
                        "has an invalid value", List.of("a=b,c=d", "a==b", "a=\"yes\"", "a=b\n", "a=ü"))
                .forEach((why, labels) -> labels.forEach(label -> assertRefused(label, POD, why)));
    }

    @Test
    void says_what_is_missing_of_the_pod() {
        assertRefused("a=b", Map.of("HOSTNAME", "laptop"), "Leave the label out");
        assertRefused("a=b", Map.of("POD_API_URL", API), "neither POD_NAME nor HOSTNAME is set");
        assertRefused("a=b", Map.of("POD_API_URL", API, "POD_NAME", "$(POD)"), "POD_NAME is \"$(POD)\"");
        assertRefused("a=b", Map.of("POD_API_URL", "http://127.0.0.1:1"), "does not begin with kubernetes:");
    }

    @Test
    void names_the_remedy_for_a_pod_without_a_token(@TempDir Path account) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new LabelProvider(account)
                        .of("a=b", Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "HOSTNAME", "relay-1")))
                .withMessageContaining("automountServiceAccountToken");
    }

    private static void assertRefused(String label, Map<String, String> environment, String why) {
        assertThatIllegalArgumentException()
                .as(label)
                .isThrownBy(() -> PodLabel.of(label, environment))
                .withMessageContaining(why);
    }
}
