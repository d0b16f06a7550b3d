package dev.highlander.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.lock.LockSettings;
import dev.highlander.spi.LockServiceProvider.Context;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

public class LockServicesTest {
    @TempDir
    Path directory;

    /** Claims the scheme of lock files. */
    public static final class Rival implements LockServiceProvider {
        @Override
        public String name() {
            return "file";
        }

        @Override
        public String example() {
            return "file:";
        }

        @Override
        public Set<String> settings() {
            return Set.of("secret", "secret-file", "quick");
        }

        @Override
        public LockService configure(LockSettings settings, Context context) {
            throw new AssertionError("not to be chosen");
        }
    }

    private static LockService find(LockSettings settings) {
        return LockServices.of(Context.PLAIN).find(settings);
    }

    private static ServiceUrl read(String url) {
        return ServiceUrl.of(LockSettings.of(url), new Rival());
    }

    private LockServices withProvider(String className) throws IOException {
        Path services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.writeString(services.resolve(LockServiceProvider.class.getName()), className);
        ClassLoader loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
        return LockServices.of(new Context() {
            @Override
            public ClassLoader classLoader() {
                return loader;
            }
        });
    }

    @Test
    void a_url_that_nobody_accepts_is_refused_with_a_remedy_and_without_its_password() {
        Map.of(
                        "rediss://app:s3cret@db", "\"rediss:\". Add the dependency dev.highlander:highlander-redis",
                        "postgres://app:s3cret@db", "dev.highlander:highlander-postgres",
                        "jdbc:postgresql://db?password=s3cret", "dev.highlander:highlander-postgres",
                        "jdbc:mysql://app:s3cret@db", "dev.highlander:highlander-jdbc",
                        "cluster://orders?secret=s3cret", "dev.highlander:highlander-cluster",
                        "kubernetes:", "dev.highlander:highlander-kubernetes",
                        "\"postgres://app:s3cret@db\"", "is in quotes",
                        "postgress://app:s3cret@db", "Add the jar of that lock service",
                        "/s3cret", "has no scheme",
                        " ", "is empty")
                .forEach((url, remedy) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> find(LockSettings.of(url)))
                        .withMessageContaining(remedy)
                        .withMessageContaining("file:///")
                        .withMessageNotContaining("s3cret"));
    }

    @Test
    void a_jar_that_has_lost_its_list_of_providers_gets_advice_on_shading() {
        LockServices services = LockServices.of(new Context() {
            @Override
            public ClassLoader classLoader() {
                return ClassLoader.getPlatformClassLoader();
            }
        });

        assertThatIllegalArgumentException()
                .isThrownBy(() -> services.provider("file:"))
                .withMessageContaining("META-INF/services");
    }

    @Test
    void two_providers_for_one_url_are_refused_whatever_their_order() throws IOException {
        LockServices services = withProvider(Rival.class.getName());

        assertThatIllegalArgumentException()
                .isThrownBy(() -> services.provider("file:"))
                .withMessageContainingAll("Two lock services", Rival.class.getName(), "FileProvider");
    }

    @Test
    void a_provider_that_cannot_be_loaded_harms_no_other_and_is_named() throws IOException {
        LockServices services = withProvider("com.example.Missing");

        assertThat(services.provider("FILE:").name()).isEqualTo("file");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> services.provider("missing:"))
                .withMessageContaining("com.example.Missing");
    }

    @Test
    void a_setting_that_the_lock_service_lacks_is_refused() {
        for (LockSettings settings :
                List.of(LockSettings.of("file:").set("ledger", "true"), LockSettings.of("file:?ledger=true"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> find(settings))
                    .withMessage("The lock service \"file\" has no setting \"ledger\". It has these: directory.");
        }
    }

    @Test
    void the_usual_forms_of_a_file_url_name_the_same_directory() {
        String path = (OS.WINDOWS.isCurrentOs() ? System.getenv("SystemDrive") : "") + "/a b/c+d";
        for (String url : List.of(
                "file:///a b/c+d",
                "file:/a%20b/c+d",
                "file://localhost/a b/c+d",
                "file://" + path,
                Path.of(path).toUri().toString(),
                " file:?directory=" + path + "\n")) {
            assertThat(find(LockSettings.of(url))).hasToString("Lock files of this machine in " + Path.of(path));
        }
    }

    @Test
    void a_file_url_that_would_depend_on_the_working_directory_by_mistake_is_refused() {
        for (String url :
                List.of("file://var/lock", "file:~/locks", "file:locks", "file:/a?directory=/b", "file:?directory=")) {
            assertThatIllegalArgumentException().as(url).isThrownBy(() -> find(LockSettings.of(url)));
        }
    }

    @Test
    void a_secret_keeps_its_plus_and_equals_signs_and_no_message_shows_a_part_of_it() {
        assertThat(read("file:?secret=a+b%26c==&quick").get("secret")).contains("a+b&c==");
        for (String url : List.of("file:?secret=a&s3cret", "file:?secret=%s3cret", "file:?secret=a&secret=s3cret")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> read(url))
                    .withMessageNotContaining("s3")
                    .withNoCause();
        }
        assertThat(LockSettings.of("file:?secret=s3cret")
                        .set("password", "s3cret")
                        .toString())
                .doesNotContain("s3cret");
    }

    @Test
    void a_secret_file_means_the_same_from_every_editor() throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "\ufeffs3cret\r\n", StandardCharsets.UTF_16LE);

        assertThat(read("file:?secret-file=" + file).secretInFile("secret-file"))
                .contains("s3cret");
    }

    @Test
    void a_setting_in_the_url_of_a_driver_gets_a_warning() {
        List<String> warnings = new ArrayList<>();

        ServiceUrl.ofValues(LockSettings.of("jdbc:mysql://db/app?user=app&namespace=billing"), new Context() {
            @Override
            public void warn(String message) {
                warnings.add(message);
            }
        });

        assertThat(warnings).singleElement().asString().startsWith("The parameter namespace has no effect");
    }

    @Test
    void a_switch_is_true_or_false_and_nothing_else() {
        assertThat(read("file:?quick").isOn("quick")).isTrue();
        assertThat(read("file:?quick=FALSE").isOn("quick")).isFalse();
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("file:?quick=no").isOn("quick"))
                .withMessageContainingAll("quick", "\"no\"");
    }
}
