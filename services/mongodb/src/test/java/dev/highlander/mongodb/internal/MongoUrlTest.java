package dev.highlander.mongodb.internal;

import static dev.highlander.mongodb.internal.Fixture.url;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.mongodb.MongoClientSettings;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.WriteConcern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MongoUrlTest {
    @Test
    void a_service_is_named_by_its_hosts_and_its_database() {
        assertThat(url("mongodb://app:s3cret@a:1,[::1]:2,c/shop?replicaSet=main"))
                .hasToString("MongoDB at a:1,[::1]:2,c/shop");
    }

    @Test
    void the_marks_of_the_fence_have_the_database_but_no_host() {
        try (MongoStore store =
                new MongoStore(url("mongodb://127.0.0.1:1/shop"), Fixture.TIMEOUT, Fixture.TIMEOUT, false)) {
            assertThat(store.place()).isEqualTo("mongodb shop");
        }
    }

    @Test
    void a_secret_is_found_in_the_log_in_and_in_options() {
        assertThat(url("mongodb://app:s3cret@a/shop").hasSecret).isTrue();
        assertThat(url("mongodb://a/shop?proxyHost=p&proxyUsername=u&proxyPassword=s3cret").hasSecret)
                .isTrue();
        assertThat(url("mongodb://app@a:1/shop?authMechanism=MONGODB-X509").hasSecret)
                .isFalse();
    }

    @Test
    void a_wrong_url_is_refused_without_its_password() {
        for (String wrong : List.of(
                "://app:s3cret/shop",
                "://app:1/s3cret@a/shop",
                "://app:1?s3cret@a/shop",
                "://app:x@s3cret@a/shop",
                "://app:x:s3cret@a/shop",
                "://app:%s3cret@a/shop",
                "://app:s3cret@a",
                "://app:s3cret@a/local",
                "://app:s3cret@a:99999/shop",
                "://app:s3cret@a/shop?tls",
                "://app:s3cret@a/shop?authMechanism=x",
                "://app:s3cret@a/shop?tlsCAFile=missing.pem",
                "://a/shop?proxyPassword=x&s3cret",
                "+srv://app:s3cret@a.db.test,b.db.test/shop")) {
            assertThatIllegalArgumentException()
                    .as(wrong)
                    .isThrownBy(() -> url("mongodb" + wrong))
                    .withMessageNotContaining("s3");
        }
    }

    @Test
    void imitations_are_refused_by_their_names() {
        for (String host : List.of("a.mongo.cosmos.azure.test", "a.eu-west-1.docdb.amazonaws.test")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> url("mongodb://" + host + "/shop?appName=@a@"))
                    .withMessageContaining("DocumentDB");
        }
    }

    @Test
    void no_option_weakens_a_request() {
        MongoClientSettings settings = url("mongodb://a/shop?w=0&journal=false&readPreference=secondary"
                        + "&readConcernLevel=local&retryWrites=true&timeoutMS=0&maxPoolSize=1")
                .clientSettings(Duration.ofSeconds(3));

        assertThat(settings.getWriteConcern()).isEqualTo(WriteConcern.MAJORITY.withJournal(true));
        assertThat(settings.getReadConcern()).isEqualTo(ReadConcern.MAJORITY);
        assertThat(settings.getReadPreference()).isEqualTo(ReadPreference.primary());
        assertThat(settings.getRetryWrites()).isFalse();
        assertThat(settings.getTimeout(TimeUnit.SECONDS)).isEqualTo(3);
        assertThat(settings.getConnectionPoolSettings().getMaxSize()).isZero();
    }

    @Test
    void a_file_with_a_client_certificate_is_refused_by_name() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> url("mongodb://a/shop?tls=true&tlsCertificateKeyFile=me.pem"))
                .withMessageContaining("tlsCertificateKeyFile");
    }
}
