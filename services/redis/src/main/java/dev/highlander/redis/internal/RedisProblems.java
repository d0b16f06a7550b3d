package dev.highlander.redis.internal;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.redis.internal.RedisUrl.Address;
import dev.highlander.store.spi.StoreException;
import java.security.cert.CertificateException;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

/** Turns the failures of requests into problems with a remedy. */
record RedisProblems(RedisUrl url) {
    /** Keys of other applications expire, and the name of a hosted server leads to a replica during a failover. */
    static final Set<String> PASSING = Set.of("OUT_OF_MEMORY", "REPLICA");

    /** The alerts of TLS by which a server refuses a client's certificate. */
    private static final String CERTIFICATE_ALERT =
            ".*\\b(certificate_(required|unknown|expired|revoked)|bad_certificate|unknown_ca)";

    private static final String TRIES_AGAIN = "Highlander keeps trying.";
    private static final String NO_RIGHT = "(?s)(NOPERM|ERR ACL|ERR The user executing).*";

    /** Throws if the script has refused the server. */
    void check(Reply reply) {
        switch (reply.text(0)) {
            case "cluster" -> throw cluster();
            case "replica" -> throw replica();
            case "no-info" ->
                throw refusal(
                        "NO_INFO",
                        url + " does not let scripts read INFO, so Highlander could not notice lost writes.",
                        "Give the user the right +info. If your provider denies it, use another lock service: Postgres, SQL tables, Kubernetes or a peer cluster.");
            case "more-servers" ->
                throw refusal(
                        "MORE_SERVERS",
                        url + " has " + reply.text(1) + " servers with its replicas, but the setting servers is "
                                + url.servers + ".",
                        "Count the primary and all its replicas in that setting, on all nodes.");
            default -> {}
        }
    }

    /** {@code reply} has shown a replica, or a primary with replicas. */
    StoreException serversMissing(Reply reply) {
        boolean isReplica = reply.is("replica");
        String count = isReplica ? "2" : reply.text(1);
        return refusal(
                "SERVERS_MISSING",
                url + (isReplica ? " is a replica" : " has " + count + " servers with its replicas")
                        + ", but the setting servers is missing, so two copies could run after a failover.",
                (isReplica ? "Point the URL at the primary. " : "") + countServers(Integer.parseInt(count)));
    }

    /** The remedy for a missing setting {@code servers}, with its cost. */
    static String countServers(int count) {
        return "Count the primary and all its replicas, as in servers=" + count + ", and restart this node. "
                + (count == 2
                        ? "With servers=2, work stops while either server is down, so add a second replica if it must go on."
                        : "Work then needs " + (count / 2 + 1) + " of the " + count + " servers.");
    }

    /** {@code error} is the answer to a write. */
    String writeRefusal(String error) {
        return url + " answered \"" + error.replaceFirst("(?s)\\. .*|\\.$", "") + "\".";
    }

    StoreException of(JedisException failure, Address address, boolean isLate) {
        boolean isSentinel = url.master.isPresent() && url.addresses.contains(address);
        String who = (isSentinel ? "The Sentinel at " : "Redis at ") + address;
        if (failure instanceof JedisDataException) {
            return answered(who, String.valueOf(failure.getMessage()), isSentinel);
        }
        Throwable reason = failure.getCause() == null ? failure : failure.getCause();
        if (reason.getCause() instanceof CertificateException) {
            return refusal(
                    "CERTIFICATE",
                    who + " has a certificate that is not trusted: " + reason.getMessage() + ".",
                    "Give ca-file the CA certificate, and use a host name that the server's certificate lists.");
        }
        if (reason instanceof SSLException
                && String.valueOf(reason.getMessage()).matches(CERTIFICATE_ALERT)) {
            return refusal(
                    "CLIENT_CERTIFICATE",
                    who + " demands a client certificate that it trusts: " + reason.getMessage() + ".",
                    "Give Highlander an SSLContext or an SSL bundle with a client certificate, or set tls-auth-clients no on the server.");
        }
        return outage(
                "UNREACHABLE",
                who + (isLate ? " did not answer in time." : " is unreachable: " + reason).replaceFirst("\\.?$", "."),
                TRIES_AGAIN + " Check the address, and whether the server expects TLS.",
                failure);
    }

    private StoreException answered(String who, String error, boolean isSentinel) {
        String said = who + " answered \"" + error.replaceFirst("(?s)(, with args|(?<! in) script: ).*", "") + "\".";
        if (error.matches("(?s)(WRONGPASS|NOAUTH|ERR AUTH|ERR Protocol error: unauthenticated).*")) {
            return refusal(
                    "LOGIN",
                    who + " has refused the log-in.",
                    isSentinel ? "Correct sentinel-user and sentinel-password." : "Correct the user and the password.");
        }
        if (error.matches(NO_RIGHT)) {
            return refusal(
                    "NO_RIGHT",
                    said,
                    isSentinel
                            ? "Give the user the right +sentinel|get-master-addr-by-name."
                            : "Give the user these rights: " + RedisProvider.RIGHTS + ".");
        }
        if (error.matches("(?s)(MOVED|ASK|CLUSTERDOWN|CROSSSLOT|ERR SELECT is not allowed in cluster).*")) {
            return cluster();
        }
        if (error.matches("(?s)(READONLY|MASTERDOWN|UNBLOCKED|ERR WAIT cannot).*")) {
            return replica();
        }
        if (error.startsWith("OOM")) {
            return refusal(
                    "OUT_OF_MEMORY",
                    who + " is out of memory, and refuses heartbeats.",
                    "Free some memory there, or raise its maxmemory.");
        }
        return error.matches("(?s)(LOADING|BUSY|MISCONF|NOREPLICAS|ERR max number of clients).*")
                ? outage("UNAVAILABLE", said, TRIES_AGAIN, null)
                : refusal(
                        "REFUSED",
                        said,
                        "Check the server's log, and the URL: Sentinels need redis-sentinel://, and servers need redis://.");
    }

    StoreException ofOutput(String error, boolean isRead) {
        if (error.matches(NO_RIGHT)) {
            return refusal(
                    "OUTPUT_DENIED",
                    url + " does not let this user " + (isRead ? "read" : "store") + " the output of jobs.",
                    "Give the user these rights: " + (isRead ? RedisOutputs.READER : RedisOutputs.WRITER) + ".");
        }
        return error.startsWith("OOM")
                ? refusal(
                        "OUT_OF_MEMORY",
                        url + " has too little free memory for the output of jobs.",
                        "Free some memory there, or raise its maxmemory.")
                : answered(url.toString(), error, false);
    }

    private StoreException cluster() {
        return refusal(
                "REDIS_CLUSTER",
                url + " is part of a Redis Cluster, which Highlander does not support.",
                "Use a single server, or servers with Sentinels.");
    }

    private StoreException replica() {
        return url.master.isPresent()
                ? outage("REPLICA", url + " is a replica at the moment, as during a failover.", TRIES_AGAIN, null)
                : refusal("REPLICA", url + " is a replica.", "Point the URL at the primary, or at its Sentinels.");
    }

    /** Whether {@code failure} is a hang-up or an unknown error, which is how a proxy refuses a command. */
    static boolean mayBeOfProxy(StoreException failure) {
        return Set.of("UNREACHABLE", "REFUSED").contains(failure.problem().code());
    }

    /** A hang-up stays an outage, because a proxy may also have lost its way to the server for new connections only. */
    StoreException noSubscribe(StoreException failure) {
        Problem problem = new Problem(
                "NO_SUBSCRIBE",
                url + " answers other commands, but " + (failure.isRefusal() ? "refuses" : "hangs up at")
                        + " SUBSCRIBE, by which a node hears of changes.",
                "Connect to the server directly, or through a proxy that supports publish and subscribe.");
        return failure.isRefusal() ? StoreException.refusal(problem, failure) : StoreException.outage(problem, failure);
    }

    StoreException noMajority(long servers) {
        return outage(
                "NO_MAJORITY",
                "A write to " + url + " reached only " + servers + " of " + url.servers + " servers in time.",
                TRIES_AGAIN + " Check the replicas, and the setting servers.",
                null);
    }

    StoreException unknownMaster(Address sentinel) {
        return refusal(
                "UNKNOWN_MASTER",
                "The Sentinel at " + sentinel + " knows no primary named \"" + url.master.orElse("") + "\".",
                "Correct the setting master. SENTINEL MASTERS lists the names.");
    }

    StoreException late() {
        return outage("UNREACHABLE", url + " did not answer in time.", TRIES_AGAIN, null);
    }

    private static StoreException refusal(String code, String what, String remedy) {
        return StoreException.refusal(new Problem(code, what, remedy), null);
    }

    private static StoreException outage(String code, String what, String remedy, @Nullable Throwable cause) {
        return StoreException.outage(new Problem(code, what, remedy), cause);
    }
}
