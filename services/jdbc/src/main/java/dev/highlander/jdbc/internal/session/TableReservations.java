package dev.highlander.jdbc.internal.session;

import dev.highlander.internal.database.SessionQuestion;
import dev.highlander.internal.database.SilentTransaction;
import dev.highlander.internal.shared.LockScope;
import dev.highlander.internal.shared.ReservationShelf;
import dev.highlander.jdbc.internal.connection.Connector;
import dev.highlander.jdbc.internal.protocol.Event;
import dev.highlander.jdbc.internal.protocol.Reply;
import dev.highlander.jdbc.internal.protocol.Request;
import dev.highlander.jdbc.internal.protocol.TableRules;
import dev.highlander.jdbc.internal.sql.Problems;
import dev.highlander.lock.Key;
import dev.highlander.lock.LocksUnavailableException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;

/** A node's reservations in tables. Each call is a question to the protocol, which sends it between its own requests. */
record TableReservations(JdbcSession session, TableRules rules, Connector connector) implements ReservationShelf {

    @Override
    public boolean covers(Key key) {
        return key.normal() instanceof Key.Named;
    }

    @Override
    public boolean reserves(boolean isSet) {
        return !rules.stopsOnOutage();
    }

    @Override
    public Map<String, String> read(Collection<String> ids) {
        List<String> all = List.copyOf(ids);
        return ((Reply.Reservations) ask(number -> new Request.ReadReservations(number, all))).texts();
    }

    @Override
    public boolean replace(String id, String expected, String text) {
        return ((Reply.Rows) ask(number -> new Request.ReplaceReservation(number, id, expected, text))).count() > 0;
    }

    @Override
    public List<String> unmarkedNodes() {
        Reply.Unmarked unmarked = (Reply.Unmarked) ask(Request.ReadUnmarked::new);
        return unmarked.names().values().stream().distinct().sorted().toList();
    }

    @Override
    public Map<String, String> busySessions() {
        return ((Reply.BusySessions) ask(Request.ReadBusySessions::new)).descriptions();
    }

    @Override
    public List<SilentTransaction> silentTransactions(Duration atLeast) {
        Reply reply = ask(number -> new Request.ReadSilentTransactions(number, atLeast.toMillis()));
        return ((Reply.SilentTransactions) reply).found();
    }

    @Override
    public void reconnectUrgently(boolean isUrgent) {
        session.on(new Event.Urgency(isUrgent));
    }

    @Override
    public SessionQuestion.Answer askAboutSession(SessionQuestion question) {
        Reply reply = ask(number -> new Request.AskAboutSession(number, question, session.servers));
        return ((Reply.AboutSession) reply).answer();
    }

    @Override
    public Optional<String> jdbcUrl() {
        return session.jdbcUrl();
    }

    private Reply ask(LongFunction<Request.Question> question) {
        Duration limit = JobLink.LIMIT.plus(rules.lease().length());
        try {
            Reply reply = session.ask(question, any -> any).get(limit.toNanos(), TimeUnit.NANOSECONDS);
            if (reply instanceof Reply.Unusable unusable) {
                throw new LocksUnavailableException(unusable.problem().toString(), null);
            }
            return reply;
        } catch (ExecutionException e) {
            Throwable why = Objects.requireNonNullElse(e.getCause(), e);
            throw new LocksUnavailableException(String.valueOf(why.getMessage()), why);
        } catch (TimeoutException e) {
            throw new LocksUnavailableException(
                    Problems.noReply(connector.where(), limit).toString(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LocksUnavailableException("Interrupted while waiting for the reservations.", e);
        }
    }

    @Override
    public Optional<LockScope> scope() {
        return session.scope();
    }
}
