package dev.highlander.kubernetes.internal;

import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.spi.StoreException;
import dev.highlander.time.DurationText;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;

/** Explains failed requests, each with its remedy. The guide lists the codes. */
final class Problems {
    static final String REJECTED = "REJECTED";
    private static final String TRIES_AGAIN =
            "Highlander tries again. If this lasts, check the API server and the network policies of this pod.";

    private Problems() {}

    /** {@code verb} is the right that the request needs. */
    static StoreException of(Reply reply, String verb, ApiServerConfig config) {
        String answer = "The API server at " + config.server() + " answers " + reply + ".";
        if (reply.lacksNamespace()) {
            return refusal(
                    "NO_NAMESPACE",
                    "The namespace " + config.namespace() + " of Kubernetes does not exist, or is being deleted.",
                    "Create it, or correct the setting " + ApiServerConfig.NAMESPACE + ".");
        }
        if (reply.status() == 401
                || (reply.status() == 403 && reply.body().text("message").contains("system:anonymous"))) {
            return refusal(
                    "UNAUTHORIZED",
                    answer,
                    config.tokenFile()
                            .map(file -> "Put a valid bearer token into " + file
                                    + ", or restart the pod if its service account was deleted.")
                            .orElse("Give the setting " + ApiServerConfig.TOKEN_FILE
                                    + ", or log in again if this is kubectl proxy."));
        }
        if (reply.status() == 403 && reply.body().text("message").contains(" cannot " + verb + " ")) {
            return refusal(
                    "FORBIDDEN",
                    answer,
                    "Grant the right to " + verb + " leases in the namespace " + config.namespace()
                            + ", and check that it exists. \"highlander schema --database kubernetes\" prints the Role.");
        }
        if (reply.status() == 429) {
            String remedy =
                    "Apply the FlowSchema of \"highlander schema --database kubernetes --flow-schema\", or use a longer lease.";
            return StoreException.busy(new Problem("THROTTLED", answer, remedy), reply.retryAfter());
        }
        if (reply.status() >= 500 || reply.status() == 410) { // 410: the next page of a list has expired
            return StoreException.outage(new Problem("UNREACHABLE", answer, TRIES_AGAIN), null);
        }
        return reply.body().text("kind").equals("Status") && reply.status() != 404
                ? refusal(
                        REJECTED,
                        answer,
                        "Check the cluster's quotas and admission policies for Leases. Highlander deletes the Leases of nodes that have ended.")
                : refusal(
                        "NOT_KUBERNETES",
                        "The server at " + config.server() + " answers " + reply
                                + ", which is not an answer of Kubernetes.",
                        "Correct the address in the URL, or the proxy in front of the API server.");
    }

    /** Returns the answer to a creation if other users would get it too. A webhook that is down causes the status 500. */
    static Optional<String> writeRefusal(Reply reply, ApiServerConfig config) {
        if (reply.isSuccess()
                || reply.isConflict()
                || !reply.body().text("kind").equals("Status")) {
            return Optional.empty();
        }
        Problem problem = of(reply, "create", config).problem();
        return Optional.of(problem.what())
                .filter(_ -> reply.status() == 500 || problem.code().equals(REJECTED));
    }

    static StoreException whileStarting(Problem refusal) {
        String remedy = "The server does not report that it is ready, so Highlander tries again. If this lasts: "
                + refusal.remedy();
        return StoreException.outage(new Problem(refusal.code(), refusal.what(), remedy), null);
    }

    static StoreException timeout(Duration limit, ApiServerConfig config) {
        String what = "The API server at " + config.server() + " did not answer within " + DurationText.of(limit) + ".";
        String remedy =
                TRIES_AGAIN + " If singletons stop because the server or this machine is slow, use a longer lease.";
        return StoreException.outage(new Problem("UNREACHABLE", what, remedy), null);
    }

    static StoreException of(Throwable failure, ApiServerConfig config) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                String what = "The certificate of " + config.server() + " is not trusted: " + cause.getMessage() + ".";
                String remedy = "Give the setting " + ApiServerConfig.CA_FILE
                        + " the cluster's CA certificate, and use an address that the certificate names.";
                return StoreException.refusal(new Problem("UNTRUSTED", what, remedy), failure);
            }
        }
        String what = "The API server at " + config.server() + " is unreachable: " + failure + ".";
        return StoreException.outage(new Problem("UNREACHABLE", what, TRIES_AGAIN), failure);
    }

    static StoreException unreadable(IllegalArgumentException why) {
        return refusal(
                "CREDENTIALS",
                String.valueOf(why.getMessage()),
                "Highlander reads the file again automatically, so no restart is needed.");
    }

    static Problem silentWatch(ApiServerConfig config) {
        return new Problem(
                "SILENT_WATCH",
                "Watches of " + config.server() + " report no changes, so this node keeps listing all Leases.",
                "Switch off buffering in the proxy in front of the API server, or check the server's load.");
    }

    static StoreException refusal(String code, String what, String remedy) {
        return StoreException.refusal(new Problem(code, what, remedy), null);
    }
}
