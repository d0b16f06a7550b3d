package dev.highlander.kubernetes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.embedded.ServerCertificate;
import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockService;
import dev.highlander.spi.LockServiceProvider.Context;
import dev.highlander.spi.ServiceUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads URLs, without connecting. */
class UrlTest {
    private static final Map<String, String> POD =
            Map.of("KUBERNETES_SERVICE_HOST", "127.0.0.1", "KUBERNETES_SERVICE_PORT", "6443");
    private static final String PROXY = "kubernetes:http://127.0.0.1:8001?kubernetes-namespace=shop";

    @TempDir
    static Path account;

    @BeforeAll
    static void makeAccount() throws Exception {
        Files.writeString(account.resolve("token"), "s3cret\n");
        Files.writeString(account.resolve("namespace"), "shop");
        Files.writeString(
                account.resolve("ca.crt"),
                ServerCertificate.of(account, "ip:127.0.0.1").certificate());
    }

    static LockService configure(String url, Map<String, String> variables, Path account) {
        return new KubernetesProvider(account).configure(LockSettings.of(url), new Context() {
            @Override
            public Map<String, String> environment() {
                return variables;
            }
        });
    }

    private static ApiServerConfig access(String url, Map<String, String> variables) {
        return ApiServerConfig.of(
                ServiceUrl.of(LockSettings.of(url), new KubernetesProvider(account)), variables, account);
    }

    private static void assertRefused(String url, Map<String, String> variables, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> configure(url, variables, account))
                .withMessageContaining(message)
                .withMessageNotContaining("s3cret");
    }

    @Test
    void a_pod_needs_no_setting() {
        assertThat(configure("kubernetes:", POD, account))
                .hasToString("Kubernetes at https://127.0.0.1:6443, namespace shop");
        assertThat(access("kubernetes:", POD).token()).contains("s3cret");
        assertThat(access("kubernetes:?kubernetes-namespace=locks", POD).namespace())
                .isEqualTo("locks");
    }

    @Test
    void an_address_of_ipv6_gets_brackets() {
        assertThat(access("kubernetes:", Map.of("KUBERNETES_SERVICE_HOST", "::1"))
                        .server())
                .isEqualTo("https://[::1]:443");
    }

    @Test
    void the_token_of_the_pod_never_goes_to_a_server_that_the_url_names() {
        assertThat(access("kubernetes:https://127.0.0.1:7443/?kubernetes-namespace=shop", POD))
                .isEqualTo(new ApiServerConfig("https://127.0.0.1:7443", "shop", Optional.empty(), Optional.empty()));
    }

    @Test
    void a_wrong_url_is_refused_with_a_remedy() {
        assertRefused("kubernetes:", Map.of(), "not in a pod");
        assertRefused("kubernetes:http://127.0.0.1:8001", POD, "Add the parameter kubernetes-namespace");
        assertRefused("kubernetes://shop", POD, "https://HOST:PORT");
        assertRefused("kubernetes:https://me:s3cret@127.0.0.1?kubernetes-namespace=shop", POD, "https://HOST:PORT");
        assertRefused("kubernetes:?kubernetes-namespace=Shop", POD, "lower-case");
        assertRefused(
                "kubernetes:?namespace=shop",
                POD,
                "It has these: application, ca-file, kubernetes-namespace, listen, share, stop-on-outage, token-file");
        assertRefused(PROXY + "&ca-file=" + account.resolve("ca.crt"), POD, "ca-file needs TLS");
        assertRefused(
                PROXY.replace("127.0.0.1", "api.invalid") + "&token-file=" + account.resolve("token"),
                POD,
                "token-file needs TLS");
    }

    @Test
    void a_file_that_can_not_be_used_is_named_without_its_content() throws IOException {
        Path two = Files.writeString(account.resolve("two"), "s3cret\nother");

        assertRefused("kubernetes:?token-file=" + account.resolve("none"), POD, "automountServiceAccountToken");
        assertRefused("kubernetes:?token-file=" + two, POD, "exactly one bearer token");
        assertRefused("kubernetes:?ca-file=" + two, POD, "no certificates");
    }

    @Test
    void each_shared_lease_has_one_key() {
        assertThat(configure(PROXY + "&share=a:b:one, %231:2:two", POD, account))
                .isNotNull();

        assertRefused(PROXY + "&share=relay", POD, "KEY:LEASE");
        assertRefused(PROXY + "&share=relay:Old", POD, "KEY:LEASE");
        assertRefused(PROXY + "&share=relay:highlander-run-1", POD, "KEY:LEASE");
        assertRefused(PROXY + "&share=a:one,b:one", POD, "each key and each Lease once");
        assertRefused(PROXY + "&share=a:one,a:two", POD, "each key and each Lease once");
    }
}
