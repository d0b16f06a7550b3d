package dev.highlander.internal.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.highlander.Highlander;
import dev.highlander.Status;
import dev.highlander.internal.settings.UnresolvedVariable.Kind;
import dev.highlander.lock.LocalLocks;
import dev.highlander.lock.LockSettings;
import dev.highlander.lock.Namespace;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlaceCheckTest {
    private static final Namespace UNSET = new Namespace("${STAGE}");

    @TempDir
    private Path directory;

    private LockSettings files() {
        return LockSettings.of("file:").set("directory", directory.toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres://app:secret@db/${HIDDEN}                 | true
            postgres://app:${HIDDEN}@$(HOST)/orders            | true
            postgres://db/${HIDDEN}?user=app@example           | true
            jdbc:mysql://db/app?password=x&schema=${HIDDEN}    | true
            jdbc:sqlserver://db;password=x;database=${HIDDEN}  | true
            file:///srv/${HIDDEN}/app@2                        | true
            cluster://orders?secret=${HIDDEN}&quorum=2         | true
            cluster://orders?secret=k3Jq${HIDDEN}              | false
            postgres://app:a${HIDDEN}@db/orders                | false
            redis://:a/$(HIDDEN)@cache?servers=1               | false
            redis-sentinel://a?sentinel-password=a;${HIDDEN}   | false
            jdbc:postgresql://db/app?sslPassword=${HIDDEN}     | false
            jdbc:postgresql://db/app?ApplicationName=$(HIDDEN) | false
            postgres://db/app?application_name=a-${HIDDEN}     | false
            mongodb://db/app?appName=${HIDDEN}                 | false
            jdbc:sqlserver://db;PASSWORD=a&${HIDDEN};encrypt=1 | false
            jdbc:oracle:thin:app/${HIDDEN}@db:1521/app         | false
            """)
    void a_url_is_refused_unless_only_a_credential_has_the_variable(String url, boolean isRefused) {
        UnresolvedVariable found = UnresolvedVariable.find("url", Kind.URL, url).orElseThrow();

        assertThat(found.refusal().isPresent()).isEqualTo(isRefused);
        assertThat(found.warning() + found.refusal()).doesNotContain("HIDDEN");
    }

    @Test
    void a_node_is_refused_by_its_settings_and_by_a_builder() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Highlander.connect(files().namespace(UNSET)))
                .withMessageContainingAll("namespace", "${STAGE}", "stop them first");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> LocalLocks.open(directory.resolve("$(STAGE)")))
                .withMessageContaining("$(STAGE)");
        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> PlaceCheck.check(LockSettings.of("redis://cache").set("master", "${STAGE}")));
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void a_visitor_still_reaches_such_a_namespace() throws InterruptedException {
        assertThat(Status.of(files().namespace(UNSET)).keys()).isEmpty();
    }

    @Test
    void only_the_named_literal_is_accepted_and_only_during_the_call() {
        LocalLocks.Builder builder = LocalLocks.builder().directory(directory).namespace(UNSET);

        PlaceCheck.withLiterals(UNSET.name()::equals, builder::open).close();

        assertThatIllegalArgumentException().isThrownBy(builder::open);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> PlaceCheck.withLiterals("${OTHER}"::equals, builder::open));
    }
}
