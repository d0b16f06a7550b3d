package dev.highlander.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a claimant hears of a key that takes two locks, and what becomes of the locks. */
class LookAlikesTest {
    private static final Key WRITTEN = Key.of("job ");

    private final List<String> events = new ArrayList<>();
    private final Map<Key, Lock> locks = new HashMap<>();
    private final LookAlikes lookAlikes = new LookAlikes();
    private final Claimant claimant = new Recording();
    private final Claim claim = lookAlikes.claim(WRITTEN, claimant, Lock::new);
    private final Lock first = lock("job");

    @Test
    void are_told_of_one_hold_once_both_locks_are_held() {
        first.grant(7, 100);
        assertThat(taken()).containsExactly("claim [job]", "claim [job ]");

        Lock second = lock("job ");
        second.grant(5, 90);
        second.startable();
        assertThat(taken()).containsExactly("granted");

        first.startable();
        assertThat(taken()).containsExactly("startable with 7 until 90");
        assertThat(second.token)
                .as("the token that the next term has to exceed")
                .isEqualTo(7);
        assertThat(second.claimant.diesWithProcess()).isTrue();
    }

    @Test
    void release_the_second_lock_first_and_tell_both_how_the_term_ended() {
        Hold hold = bothGranted();

        hold.release("stepped down");
        hold.release();

        assertThat(taken())
                .containsExactly("withdraw [job ]", "release [job ] stepped down", "release [job] stepped down");
    }

    @Test
    void wait_for_the_first_lock_again_when_it_is_lost_before_the_second_is_held() {
        first.grant(1, 100);
        Lock second = lock("job ");
        taken();

        first.lose();
        second.grant(2, 100); // too late

        assertThat(taken()).containsExactly("withdraw [job ]", "release [job] stopped", "release [job ] stopped");
        first.grant(3, 100);
        lock("job ").grant(4, 100);
        assertThat(taken()).containsExactly("claim [job ]", "granted");
    }

    @Test
    void are_lost_once_though_both_locks_are() {
        bothGranted();

        lock("job ").lose();
        first.lose();

        assertThat(taken()).containsExactly("lost");
    }

    @Test
    void are_lost_when_their_token_can_not_be_recorded() {
        bothGranted();
        lock("job ").isFull = true;

        first.startable();
        lock("job ").startable();

        assertThat(taken()).containsExactly("lost");
    }

    @Test
    void keep_a_hold_that_was_told_when_they_are_withdrawn() {
        Hold hold = bothGranted();

        claim.withdraw();
        assertThat(taken()).containsExactly("withdraw [job]");

        hold.release();
        assertThat(taken()).containsExactly("withdraw [job ]", "release [job ] stopped", "release [job] stopped");
    }

    @Test
    void give_back_the_first_lock_when_the_service_closes_while_they_wait_for_the_second() {
        first.grant(1, 100);
        taken();

        lookAlikes.close();

        assertThat(taken()).containsExactly("withdraw [job]", "withdraw [job ]", "release [job] not started");
    }

    private Hold bothGranted() {
        first.grant(1, 100);
        lock("job ").grant(2, 100);
        taken();
        return lock("job ").told;
    }

    private Lock lock(String key) {
        return locks.get(Key.of(key));
    }

    private List<String> taken() {
        List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    private final class Recording implements Claimant {
        @Override
        public void granted(Hold hold) {
            events.add("granted");
            lock("job ").told = hold;
        }

        @Override
        public void startable(Hold hold) {
            events.add("startable with " + hold.token() + " until " + hold.deadBy());
        }

        @Override
        public void lost(Hold hold, Loss why) {
            events.add("lost");
        }

        @Override
        public boolean diesWithProcess() {
            return true;
        }
    }

    /** A claim of one lock, and its hold, with tokens of its own. */
    private final class Lock implements Claim, DoubleClaim.Numbered {
        private final Key key;
        private final Claimant claimant;
        private Hold told = this;
        private long token;
        private long deadBy;
        private boolean isFull;

        Lock(Key key, Claimant claimant) {
            this.key = key;
            this.claimant = claimant;
            locks.put(key, this);
            events.add("claim [" + key + "]");
        }

        void grant(long withToken, long until) {
            token = withToken;
            deadBy = until;
            claimant.granted(this);
        }

        void startable() {
            claimant.startable(this);
        }

        void lose() {
            claimant.lost(this, Loss.EXPIRED);
        }

        @Override
        public void withdraw() {
            events.add("withdraw [" + key + "]");
        }

        @Override
        public boolean raise(long to) {
            token = to;
            return !isFull;
        }

        @Override
        public Key key() {
            return key;
        }

        @Override
        public long token() {
            return token;
        }

        @Override
        public long startNotBefore() {
            return 0;
        }

        @Override
        public long deadBy() {
            return deadBy;
        }

        @Override
        public void release() {
            release("stopped");
        }

        @Override
        public void release(String ending) {
            events.add("release [" + key + "] " + ending);
        }
    }
}
