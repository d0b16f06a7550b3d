package dev.highlander.drills.site;

import dev.highlander.drills.DrillException;
import dev.highlander.drills.fault.Fault;
import dev.highlander.drills.fault.SilentProxy;
import dev.highlander.embedded.KubernetesServer;
import dev.highlander.embedded.KubernetesServer.Answer;
import dev.highlander.embedded.KubernetesServer.Tenant;
import java.util.List;
import java.util.regex.Pattern;

/** An API server with one namespace, and an administrator who deletes and edits its Leases. */
public final class KubernetesSite implements Site {
    private static final Pattern KEY = Pattern.compile("\"name\":\"(highlander-key-[^\"]+)\"");
    private static final Pattern LEASE = Pattern.compile("\"name\":\"(highlander-[^\"]+)\"");
    private static final Pattern RUN_OF_KEY = Pattern.compile("\"highlander.dev/run\":\"([^\"]+)\"");

    /** Makes a key look free and a run look over, except for the seal. */
    private static final String EDIT = """
            {"metadata":{"annotations":{"highlander.dev/run":null,"highlander.dev/over":"true"}},
             "spec":{"holderIdentity":""}}""";

    private final KubernetesServer server;
    private final Tenant tenant;

    /** Starts the servers. Nodes may use {@code verbs} on Leases. */
    public KubernetesSite(List<String> verbs) {
        server = KubernetesServer.start();
        try {
            tenant = server.newTenant(verbs);
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
    }

    @Override
    public List<Integer> ports() {
        return List.of(server.port());
    }

    @Override
    public String url(List<Integer> ports) {
        return tenant.url(ports.get(0));
    }

    @Override
    public void strike(Fault fault, String holder, List<SilentProxy> wires) {
        switch (fault) {
            case DELETE_KEY -> send("DELETE", "/" + find(KEY).get(0), "");
            case DELETE_RUN ->
                send("DELETE", "/highlander-run-" + find(RUN_OF_KEY).get(0), "");
            case DELETE_ALL -> send("DELETE", "", "");
            case EDIT_KEY -> send("PATCH", "/" + find(KEY).get(0), EDIT);
            case EDIT_RUN -> send("PATCH", "/highlander-run-" + find(RUN_OF_KEY).get(0), EDIT);
            case EDIT_ALL -> find(LEASE).forEach(this::editIfThere);
            case CRASH -> {
                server.crash();
                server.startAgain();
            }
            default -> throw new IllegalArgumentException("Kubernetes has no drill for this: " + fault);
        }
    }

    private List<String> find(Pattern pattern) {
        String leases = send("GET", "", "");
        List<String> found =
                pattern.matcher(leases).results().map(match -> match.group(1)).toList();
        if (found.isEmpty()) {
            throw new DrillException("No Lease matches " + pattern + ": " + leases);
        }
        return found;
    }

    /** Nodes delete old runs at any time. */
    private void editIfThere(String name) {
        Answer answer = server.request("PATCH", tenant.leases() + "/" + name, EDIT);
        if (answer.status() != 200 && answer.status() != 404) {
            throw new DrillException("The Lease " + name + " was not edited: " + answer);
        }
    }

    private String send(String method, String path, String body) {
        Answer answer = server.request(method, tenant.leases() + path, body);
        if (answer.status() != 200) {
            throw new DrillException(method + " " + tenant.leases() + path + " has failed: " + answer);
        }
        return answer.body();
    }

    @Override
    public void close() {
        server.close();
    }
}
