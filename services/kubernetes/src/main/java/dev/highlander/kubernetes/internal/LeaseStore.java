package dev.highlander.kubernetes.internal;

import dev.highlander.internal.shared.ReservingStore;
import dev.highlander.internal.shared.WriteProbe;
import dev.highlander.lock.Condition.Problem;
import dev.highlander.store.spi.Content;
import dev.highlander.store.spi.Item;
import dev.highlander.store.spi.Store;
import dev.highlander.store.spi.StoreException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps each record in a Lease. */
final class LeaseStore implements Store, ReservingStore, WriteProbe {
    /** One silent watch is normal after a restore, and the next list cures it. */
    private static final int MAX_SILENT_WATCHES = 2;

    private static final int PAGE = 500;
    private static final String LIFE = "highlander-run-";

    private final ApiServerConfig config;
    private final ApiClient api;
    private final boolean ownsClient;
    private final String leases;
    private final AtomicLong writes = new AtomicLong();
    private final AtomicLong events = new AtomicLong();
    private final AtomicInteger silentWatches = new AtomicInteger();
    private volatile Optional<Problem> warning = Optional.empty();
    /** The Lease on which to try a patch before the next life is created; empty while patches are known to work. */
    private volatile Optional<String> unpatched = Optional.of(LIFE + "probe");

    LeaseStore(ApiServerConfig config, Duration limit) {
        this(config, new ApiClient(config, limit), true);
    }

    LeaseStore(ApiServerConfig config, ApiClient api, boolean ownsClient) {
        this.config = config;
        this.api = api;
        this.ownsClient = ownsClient;
        this.leases = "/apis/coordination.k8s.io/v1/namespaces/" + config.namespace() + "/leases";
    }

    @Override
    public Optional<Item> create(String shelf, String name, Content content) {
        long deadline = api.deadline();
        if (name.startsWith(LIFE)) {
            // A node that may not patch would leave one Lease after the other. The server checks the right even for a
            // missing Lease.
            unpatched.ifPresent(lease -> label(shelf, lease, deadline));
            unpatched = Optional.empty();
        }
        Reply reply = api.send("POST", leases, ApiClient.JSON, Leases.creation(shelf, name, content), deadline);
        if (reply.status() != 409 || !reply.isConflict()) {
            return Optional.of(written(shelf, reply, "create"));
        }
        // No view shows a Lease without the label: one of another elector, or one that was edited.
        label(shelf, name, deadline);
        return Optional.empty();
    }

    /** A dry run passes the webhooks, policies and quotas, but does not reach etcd. */
    @Override
    public Optional<String> writeRefusal() {
        Object life = Leases.creation(LOCKS, LIFE + "probe", new Content("probe", 0, 0, 1, Map.of()));
        return Problems.writeRefusal(
                api.send("POST", leases + "?dryRun=All", ApiClient.JSON, life, api.deadline()), config);
    }

    private void label(String shelf, String name, long deadline) {
        Reply reply = api.send("PATCH", leases + "/" + name, ApiClient.MERGE_PATCH, Leases.labelling(shelf), deadline);
        if (!reply.isMissing(name) && !reply.isConflict()) {
            expect("Lease", reply, "patch");
        }
    }

    @Override
    public Optional<Item> replace(String shelf, Item old, Content content) {
        boolean isLife = old.name().startsWith(LIFE);
        Object patch = isLife ? Leases.heartbeat(shelf, old, content) : Leases.replacement(shelf, old, content);
        Reply reply = api.send("PATCH", leases + "/" + old.name(), ApiClient.JSON_PATCH, patch, api.deadline());
        if (reply.isConflict() || reply.isMissing(old.name())) {
            return Optional.empty();
        }
        if (isLife) {
            unpatched = reply.isSuccess() ? Optional.empty() : Optional.of(old.name());
        }
        return Optional.of(written(shelf, reply, "patch"));
    }

    private Item written(String shelf, Reply reply, String verb) {
        Item item = Leases.item(expect("Lease", reply, verb));
        if (shelf.equals(LOCKS)) {
            writes.incrementAndGet();
        }
        return item;
    }

    @Override
    public boolean delete(String shelf, Item old) {
        Reply reply =
                api.send("DELETE", leases + "/" + old.name(), ApiClient.JSON, Leases.deletion(old), api.deadline());
        if (reply.isConflict() || reply.isMissing(old.name())) {
            return false;
        }
        expect("Status|Lease", reply, "delete");
        return true;
    }

    /** Lists, so that nodes do not need the right to get. */
    @Override
    public Optional<Item> read(String shelf, String name) {
        return listing("?fieldSelector=" + encoded("metadata.name=" + name)).items.stream()
                .findFirst();
    }

    @Override
    public List<Item> list(String shelf) {
        return listing(selecting(shelf)).items;
    }

    private record Listing(List<Item> items, String version) {}

    /**
     * A list without {@code resourceVersion} has all writes that completed before it. With the version 0, it could be stale. All its pages
     * show the same moment. Each has a time limit of its own, because a long list could otherwise never arrive.
     */
    private Listing listing(String query) {
        List<Item> items = new ArrayList<>();
        String next = "";
        while (true) {
            Json page = expect("LeaseList", api.get(leases + query + "&limit=" + PAGE + next), "list");
            page.at("items").elements().forEach(lease -> items.add(Leases.item(lease)));
            if (page.text("metadata", "continue").isEmpty()) {
                return new Listing(items, page.text("metadata", "resourceVersion"));
            }
            next = "&continue=" + encoded(page.text("metadata", "continue"));
        }
    }

    /** A node works without a watch, because this method is then called again and again. So a refused watch is only a warning. */
    @Override
    public void follow(Viewer viewer) throws InterruptedException {
        Listing list = listing(selecting(LOCKS));
        viewer.all(list.items);
        String from = "&watch=true&resourceVersion=" + encoded(list.version);
        long writesBefore = writes.get();
        long eventsBefore = events.get();
        try {
            Optional<Reply> refusal = api.watch(leases + selecting(LOCKS) + from, event -> show(event, viewer));
            if (refusal.isPresent()) {
                warning =
                        Optional.of(Problems.of(refusal.get(), "watch", config).problem());
                return;
            }
        } catch (StoreException _) {
            // The next list shows whether the server is gone, or only this connection.
        } catch (InterruptedException replaced) {
            if (writes.get() > writesBefore) {
                countIfSilent(eventsBefore);
            }
            throw replaced;
        }
        countIfSilent(eventsBefore);
    }

    private void countIfSilent(long eventsBefore) {
        if (events.get() == eventsBefore && silentWatches.incrementAndGet() > MAX_SILENT_WATCHES) {
            warning = Optional.of(Problems.silentWatch(config));
        }
    }

    /** Returns false if the view has a gap from here on. The server reports an outdated version, 410, as an event of the type ERROR. */
    private boolean show(Json event, Viewer viewer) {
        Json lease = event.at("object");
        switch (event.text("type")) {
            case "ADDED", "MODIFIED" -> viewer.changed(List.of(Leases.item(lease)), List.of());
            case "DELETED" -> viewer.changed(List.of(), List.of(lease.text("metadata", "name")));
            default -> {
                return false;
            }
        }
        events.incrementAndGet();
        silentWatches.set(0);
        warning = Optional.empty();
        return true;
    }

    /** Checks the kind, since the page of a proxy must not pass for an empty list. */
    private Json expect(String kind, Reply reply, String verb) {
        if (!reply.isSuccess() || !reply.body().text("kind").matches(kind)) {
            StoreException failure = Problems.of(reply, verb, config);
            // A server that has just started forbids everything, even this question, until it has read its Roles.
            boolean isStarting =
                    reply.status() == 403 && isStarting(api.get("/readyz").status());
            throw isStarting ? Problems.whileStarting(failure.problem()) : failure;
        }
        return reply.body();
    }

    private static boolean isStarting(int readiness) {
        return readiness == 403 || readiness >= 500;
    }

    private static String selecting(String shelf) {
        return "?labelSelector=" + encoded(Leases.SHELF + "=" + shelf);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public Optional<Problem> warning() {
        return warning;
    }

    /** A quota has room again once spent Leases are deleted. */
    @Override
    public boolean mayPass(Problem refusal) {
        return refusal.code().equals(Problems.REJECTED);
    }

    @Override
    public boolean keepsRecords() {
        return true;
    }

    @Override
    public String place() {
        return "kubernetes " + config.namespace();
    }

    @Override
    public void close() {
        if (ownsClient) {
            api.close();
        }
    }
}
