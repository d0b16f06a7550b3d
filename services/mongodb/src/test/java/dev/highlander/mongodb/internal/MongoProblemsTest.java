package dev.highlander.mongodb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.MongoTimeoutException;
import com.mongodb.ServerAddress;
import com.mongodb.connection.ServerConnectionState;
import com.mongodb.connection.ServerDescription;
import com.mongodb.connection.ServerType;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.spi.StoreException;
import java.util.List;
import java.util.Optional;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

/** The answers to {@code hello} of servers that are too expensive to start, or not available. */
class MongoProblemsTest {
    private static Optional<Problem> admit(String difference) {
        return admit(difference, false);
    }

    private static Optional<Problem> admit(String difference, boolean driverSeeksPrimary) {
        BsonDocument hello = BsonDocument.parse("{isWritablePrimary: true, maxWireVersion: 13, topologyVersion: {}}");
        hello.putAll(BsonDocument.parse(difference));
        return new MongoProblems(Fixture.url("mongodb://a/shop")).admit(hello, driverSeeksPrimary);
    }

    private static Problem refusal(String difference) {
        StoreException failure = Fixture.failure(() -> admit(difference));
        assertThat(failure.isRefusal()).isTrue();
        return failure.problem();
    }

    @Test
    void routers_imitations_and_old_servers_are_refused() {
        assertThat(List.of(
                        "{msg: 'isdbgrid'}",
                        "{maxWireVersion: 9}",
                        "{topologyVersion: null}",
                        "{me: 'a.docdb.amazonaws.test:27017'}"))
                .map(difference -> refusal(difference).code())
                .containsOnly("UNSUPPORTED");
    }

    @Test
    void a_secondary_is_refused_with_the_name_of_its_set() {
        Problem problem = refusal("{isWritablePrimary: false, setName: 'main'}");

        assertThat(problem.code()).isEqualTo("REPLICA");
        assertThat(problem.remedy()).contains("replicaSet=main");
    }

    @Test
    void a_set_with_an_arbiter_gets_a_warning() {
        assertThat(admit("{setName: 'main'}")).isEmpty();
        assertThat(admit("{setName: 'main', arbiters: ['c:1']}").map(Problem::code))
                .contains("ARBITER");
    }

    @Test
    void a_primary_that_steps_down_after_the_driver_has_chosen_it_is_no_refusal() {
        assertThat(Fixture.failure(() -> admit("{isWritablePrimary: false, setName: 'main'}", true))
                        .isRefusal())
                .isFalse();
    }

    @Test
    void a_timeout_on_a_replica_set_names_replication_lag_and_the_lease() {
        ServerDescription primary = ServerDescription.builder()
                .address(new ServerAddress("a"))
                .state(ServerConnectionState.CONNECTED)
                .type(ServerType.REPLICA_SET_PRIMARY)
                .build();

        Problem problem = new MongoProblems(Fixture.url("mongodb://a/shop"))
                .of(new MongoTimeoutException("late"), MongoStore.COLLECTION, List.of(primary))
                .problem();

        assertThat(problem.code()).isEqualTo("NO_MAJORITY");
        assertThat(problem.remedy()).contains("lag", "lease");
    }
}
