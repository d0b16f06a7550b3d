package dev.highlander.jdbc.datasource;

import dev.highlander.Term;
import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SessionQuestion.Answer;
import dev.highlander.internal.reservation.AbortedSessions;
import dev.highlander.internal.reservation.InternalTerm;
import dev.highlander.internal.reservation.Reserver;
import dev.highlander.internal.singleton.ThreadTerms;
import dev.highlander.lock.Key;
import dev.highlander.lock.Subscription;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;

/** A reserved run whose node reconnects when the test says so, which spares the test a lease. */
final class OutlastingRun implements Reserver {
    private final String urlOfLocks;
    private final Function<SessionQuestion, Answer> locks;
    private final AbortedSessions abortedSessions = new AbortedSessions();
    private volatile Consumer<Duration> listener;
    private volatile boolean isHeld = true;

    OutlastingRun(String urlOfLocks, Function<SessionQuestion, Answer> locks) {
        this.urlOfLocks = urlOfLocks;
        this.locks = locks;
    }

    <T> T execute(Callable<T> work) throws Exception {
        return TiedConnectionTest.inOneTerm(() -> {
            Subscription lent = ThreadTerms.lend(around(Term.current().orElseThrow()));
            try (lent) {
                return work.call();
            }
        });
    }

    private Term around(Term term) {
        return (Term) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Term.class, InternalTerm.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "reserver" -> this;
                    case "isHeld" -> isHeld && term.isHeld();
                    default -> method.invoke(term, arguments);
                });
    }

    void reconnect() {
        abortedSessions.setConnected(false);
        abortedSessions.setConnected(true);
        listener.accept(Duration.ZERO);
    }

    void closeNode() {
        abortedSessions.close();
    }

    void loseKey() {
        isHeld = false;
    }

    @Override
    public Subscription afterOutage(Consumer<Duration> ofScope) {
        listener = ofScope;
        return () -> {};
    }

    @Override
    public Answer askAboutSession(SessionQuestion question) {
        return locks.apply(question);
    }

    @Override
    public boolean endSession(AbortedSessions.Session session) {
        return abortedSessions.end(Key.of("run"), session);
    }

    @Override
    public Optional<String> jdbcUrl() {
        return Optional.of(urlOfLocks);
    }
}
