// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.importer.Source;
import io.tagbahn.model.Backoff;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Follows the objects of one kind: lists them, and then watches from the list's version. It keeps only a small summary of each
 * object, and passes on differences. Unlike an informer, it tells whether it is current.
 *
 * <p>The server is asked to end each watch after half a minute, because a server or proxy can fall silent without closing it.
 * After a watch that does not end in time, after an error, and after twenty watches, the objects are listed again.
 */
final class ListWatch<R extends HasMetadata, T> {

    /** The most objects of one kind, counting an EndpointSlice once for each endpoint. Dual stack lists each pod twice. */
    static final int SIZE_MAX = 2 * Source.INSTANCES_MAX;

    static final String THREAD = "import-watch";

    private static final long PAGE_SIZE = 200;
    private static final int EVENT_BYTES_MAX = 16 << 20;
    private static final int WATCHES_PER_LIST = 20;

    /** A watch lasts this multiple of the {@linkplain ApiServer#patience patience}. */
    private static final int WATCH_DURATION_FACTOR = 3;

    private static final Duration PAUSE_MIN = Duration.ofMillis(250);
    private static final Backoff BACKOFF = new Backoff(PAUSE_MIN, Duration.ofSeconds(4));

    /**
     * @param group the path of the API group
     * @param resource the name in RBAC rules
     * @param size how much an object counts towards {@link #SIZE_MAX}
     * @param listener receives the removed or replaced summaries, and the new ones
     */
    record Kind<R extends HasMetadata, T>(
            String group,
            String resource,
            Class<R> type,
            Class<? extends KubernetesResourceList<R>> listType,
            Function<R, T> summary,
            ToIntFunction<T> size,
            BiConsumer<List<T>, List<T>> listener) {}

    private final Kind<R, T> kind;
    private final Optional<String> namespace;
    private final ApiServer server;
    private final AtomicInteger totalSize;

    @GuardedBy("this")
    private Map<String, T> summaries = new HashMap<>();

    @GuardedBy("this")
    private String version = "";

    private final Progress progress = Progress.ofLoop(THREAD);
    private volatile boolean current;
    /** When the thread last opened a watch or applied an event. */
    private volatile long heardNanos;

    private volatile Optional<InvalidArgument> denial = Optional.empty();

    /** @param totalSize shared by the namespaces of one kind */
    ListWatch(Kind<R, T> kind, Optional<String> namespace, ApiServer server, AtomicInteger totalSize) {
        this.kind = kind;
        this.namespace = namespace;
        this.server = server;
        this.totalSize = totalSize;
    }

    /**
     * Returns true if the objects have been listed and a watch is open. A thread that has stalled cannot report that its watch
     * has ended, so the silence is measured here too.
     */
    boolean isCurrent() {
        return current && System.nanoTime() - heardNanos < silenceMax().toNanos();
    }

    private Duration silenceMax() {
        return server.patience().multipliedBy(WATCH_DURATION_FACTOR + 1);
    }

    /** Returns the progress of the thread that runs {@link #follow}. */
    Progress progress() {
        return progress;
    }

    private void heard() {
        progress.advance();
        heardNanos = System.nanoTime();
    }

    synchronized boolean isEmpty() {
        return summaries.isEmpty();
    }

    /** Checks that the server responds, which an open watch does not prove. */
    void probe() throws InterruptedException {
        list("limit=1");
    }

    Optional<String> namespace() {
        return namespace;
    }

    /** Returns the error if the last attempt failed for lack of a permission. */
    Optional<InvalidArgument> denial() {
        return denial;
    }

    /** Runs until the thread is interrupted. */
    void follow(Runnable onCurrent, Consumer<RegistryException> onFailure) throws InterruptedException {
        int pauses = 0;
        while (true) {
            try {
                relist();
                for (int count = 0; count < WATCHES_PER_LIST && watch(onCurrent); count++) {
                    pauses = 0;
                }
            } catch (RuntimeException e) {
                current = false;
                onFailure.accept(
                        e instanceof RegistryException described
                                ? described
                                : server.unreachable(
                                        "an object is malformed", "check that the URL leads to an API server"));
            }
            current = false;
            TimeUnit.MILLISECONDS.sleep(BACKOFF.bound(pauses++).toMillis());
        }
    }

    private KubernetesResourceList<R> list(String query) throws InterruptedException {
        return get("list", query, (response, request) -> {
            KubernetesResourceList<R> page = ApiServer.JSON.readValue(response, kind.listType());
            if (page == null || page.getMetadata() == null || page.getMetadata().getResourceVersion() == null) {
                throw new ProtocolException("the response is not a list");
            }
            return page;
        });
    }

    private void relist() throws InterruptedException {
        Map<String, T> listed = new HashMap<>();
        int size = 0;
        KubernetesResourceList<R> page;
        String next = null;
        do {
            progress.advance();
            page = list("limit=" + PAGE_SIZE + (next == null ? "" : "&continue=" + ApiServer.encoded(next)));
            for (R object : Objects.requireNonNullElse(page.getItems(), List.<R>of())) {
                T summary = kind.summary().apply(object);
                listed.put(key(object), summary);
                size += kind.size().applyAsInt(summary);
            }
            checkSize(size);
            next = page.getMetadata().getContinue();
        } while (next != null && !next.isEmpty());
        synchronized (this) {
            publish(differences(summaries, listed), differences(listed, summaries));
            summaries = listed;
            version = page.getMetadata().getResourceVersion();
        }
    }

    private List<T> differences(Map<String, T> some, Map<String, T> others) {
        return some.entrySet().stream()
                .filter(each -> !each.getValue().equals(others.get(each.getKey())))
                .map(Map.Entry::getValue)
                .toList();
    }

    private static String key(HasMetadata object) {
        return object.getMetadata().getNamespace() + "/" + object.getMetadata().getName();
    }

    private void publish(List<T> removed, List<T> added) {
        int growth = added.stream().mapToInt(kind.size()).sum()
                - removed.stream().mapToInt(kind.size()).sum();
        checkSize(totalSize.get() + growth);
        totalSize.addAndGet(growth);
        kind.listener().accept(removed, added);
    }

    private void checkSize(int size) {
        if (size > SIZE_MAX) {
            throw new InvalidArgument(
                    "--source-namespace",
                    "the limit of " + SIZE_MAX + " entries in " + kind.resource()
                            + " is exceeded; select fewer namespaces");
        }
    }

    /** Returns true if the next watch can continue from this one's version. */
    private boolean watch(Runnable onCurrent) throws InterruptedException {
        Duration duration = server.patience().multipliedBy(WATCH_DURATION_FACTOR);
        String query = "watch=true&allowWatchBookmarks=true&timeoutSeconds=" + Math.max(1, duration.toSeconds())
                + "&resourceVersion=" + ApiServer.encoded(version());
        boolean continues = get("watch", query, (response, request) -> {
            request.allowSilence(silenceMax());
            denial = Optional.empty();
            heard();
            current = true;
            onCurrent.run();
            return readEvents(new BufferedInputStream(response));
        });
        // Without a pause, a proxy that ends every watch at once would be asked in a tight loop.
        TimeUnit.MILLISECONDS.sleep(PAUSE_MIN.toMillis());
        return continues;
    }

    private synchronized String version() {
        return version;
    }

    /** Returns false after an error event, which includes 410 Gone, and after a silence. */
    private boolean readEvents(InputStream events) throws IOException {
        while (true) {
            Optional<byte[]> line;
            try {
                line = HttpResponse.line(events, EVENT_BYTES_MAX);
            } catch (SocketTimeoutException e) {
                return false;
            } catch (ProtocolException e) {
                throw e;
            } catch (IOException e) {
                return true; // if the server is down, the next request reports that
            }
            if (line.isEmpty()) {
                return true;
            }
            JsonNode event = ApiServer.JSON.readTree(line.get());
            String type = event.path("type").asString("");
            if (List.of("ADDED", "MODIFIED", "DELETED", "BOOKMARK").contains(type)) {
                apply(type, ApiServer.JSON.treeToValue(event.path("object"), kind.type()));
                heard();
            } else if (!event.isMissingNode()) {
                return false;
            }
        }
    }

    private synchronized void apply(String type, R object) {
        if (!type.equals("BOOKMARK")) {
            T old = summaries.get(key(object));
            T summary = type.equals("DELETED") ? null : kind.summary().apply(object);
            if (!Objects.equals(old, summary)) {
                publish(
                        Stream.ofNullable(old).toList(),
                        Stream.ofNullable(summary).toList());
                summaries.compute(key(object), (key, replaced) -> summary);
            }
        }
        version = Objects.requireNonNullElse(object.getMetadata().getResourceVersion(), version);
    }

    private <V> V get(String verb, String query, ApiServer.Reader<V> reader) throws InterruptedException {
        String request = verb + " " + kind.resource()
                + namespace.map(name -> " in the namespace " + name).orElse(" in all namespaces");
        String path =
                kind.group() + namespace.map(name -> "/namespaces/" + name).orElse("") + "/" + kind.resource();
        try {
            return server.get(request, path + "?" + query, reader);
        } catch (ApiServer.Refusal e) {
            if (e.status != 403) {
                throw server.unreachable(
                        "it responded with " + e.getMessage(),
                        e.status >= 500 || e.status == 429 || e.status == 410
                                ? "check the health of the API server and of any proxy before it"
                                : "check that the URL leads to an API server of Kubernetes 1.21 or newer, and its scheme");
            }
            InvalidArgument error = new InvalidArgument(
                    "Kubernetes",
                    "this account may not " + request + "; grant it list and watch on services and endpointslices"
                            + (namespace.isEmpty() ? " in a ClusterRole, or pass --source-namespace" : "")
                            + ". The server responded with " + e.getMessage());
            denial = Optional.of(error);
            throw error;
        }
    }
}
