// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceList;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceList;
import io.tagbahn.concurrent.Progress;
import io.tagbahn.concurrent.Threads;
import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.importer.Entry;
import io.tagbahn.importer.Feed;
import io.tagbahn.importer.Origin;
import io.tagbahn.importer.Source;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.net.ReloadedFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Follows the Services and EndpointSlices of a Kubernetes cluster. */
public final class KubernetesSource implements Source {

    /** Each named namespace needs two watches and two threads. */
    private static final int NAMESPACES_MAX = 100;

    /** How long the API server may be silent when a response is due. It leaves time to report the failure within 15 seconds. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A thread has stalled if one request takes this multiple of the patience, which is longer than its timeouts. */
    private static final int STALL_FACTOR = 30;

    private static final String PROBE_THREAD = "import-probe";

    private final Supplier<ApiServerConfig> configs;
    private final ApiServerConfig config;
    private final ApiServer server;
    private final ReloadedFiles<ApiServerConfig> reloaded;
    private final Set<String> namespaces;
    private final Optional<Namespace> into;
    private final Duration interval;
    private final List<Thread> threads = new ArrayList<>();
    private final Semaphore watchesOpened = new Semaphore(0);

    private final Progress probeProgress = Progress.ofLoop(PROBE_THREAD);

    /** Empty until the first contact. */
    private volatile Optional<Origin> origin = Optional.empty();

    private volatile Optional<ServiceCatalog> started = Optional.empty();

    /**
     * @param kubeconfig if empty, the service account of the pod that runs this
     * @param variables the environment variables
     * @param namespaces empty for all
     * @param into if empty, each namespace goes to the one with its name
     * @param interval the time between checks that the API server responds
     * @param warnings is called on any thread, for fields of the kubeconfig and for messages of its credential plugin
     * @throws InvalidArgument if there is no usable configuration
     */
    public KubernetesSource(
            Optional<Path> kubeconfig,
            Map<String, String> variables,
            Set<String> namespaces,
            Optional<Namespace> into,
            Duration interval,
            Consumer<String> warnings) {
        this(
                kubeconfig.isPresent()
                        ? new Kubeconfig(kubeconfig.get(), variables, warnings)::read
                        : () -> ApiServerConfig.ofPod(variables, warnings),
                namespaces,
                into,
                interval,
                PATIENCE);
    }

    KubernetesSource(
            Supplier<ApiServerConfig> configs,
            Set<String> namespaces,
            Optional<Namespace> into,
            Duration interval,
            Duration patience) {
        if (namespaces.size() > NAMESPACES_MAX) {
            throw new InvalidArgument(
                    "--source-namespace",
                    "can be given at most " + NAMESPACES_MAX + " times; omit it to import all namespaces");
        }
        this.configs = configs;
        this.config = configs.get();
        this.server = new ApiServer(config, patience);
        this.namespaces = new TreeSet<>(namespaces);
        this.into = into;
        this.interval = interval;
        // The file is not watched, because kubectl changes its current context for reasons of its own.
        this.reloaded = new ReloadedFiles<>(
                "the kubeconfig",
                List.of(),
                current -> current.isEmpty() ? config : replaceConfig(),
                config.warnings());
    }

    /**
     * Reads the kubeconfig again, for the requests that follow.
     * If it is unusable or names another server, the previous one stays in use, and every interval brings another attempt.
     */
    public void reload() {
        reloaded.invalidate();
        reloaded.refresh();
    }

    private ApiServerConfig replaceConfig() {
        ApiServerConfig loaded = configs.get();
        if (!loaded.base().equals(config.base())) {
            throw new InvalidArgument(
                    "--kubeconfig",
                    "now names the server " + loaded.base() + "; restart the importer to change servers");
        }
        try {
            server.use(loaded);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotReady("interrupted", Optional.empty());
        }
        return loaded;
    }

    @Override
    public Origin origin() {
        return origin.orElseThrow();
    }

    @Override
    public List<Namespace> targets(Supplier<List<Namespace>> existing) {
        if (into.isPresent()) {
            return List.of(into.get());
        }
        return namespaces.isEmpty()
                ? existing.get()
                : namespaces.stream().map(Namespace::new).toList();
    }

    @Override
    public void recall(BiFunction<Namespace, ServiceName, List<Entry>> copies) {
        started.orElseThrow().recall(copies);
    }

    @Override
    public void start(Feed feed, Watchdog watchdog) {
        ServiceCatalog catalog = new ServiceCatalog(into, feed);
        started = Optional.of(catalog);
        ListWatch.Kind<Service, ServiceSettings> services = new ListWatch.Kind<>(
                "/api/v1",
                "services",
                Service.class,
                ServiceList.class,
                ServiceSettings::of,
                service -> 1,
                catalog::servicesChanged);
        ListWatch.Kind<EndpointSlice, Slice> slices = new ListWatch.Kind<>(
                "/apis/discovery.k8s.io/v1",
                "endpointslices",
                EndpointSlice.class,
                EndpointSliceList.class,
                Slice::of,
                slice -> Math.max(1, slice.backends().size()),
                catalog::slicesChanged);
        AtomicInteger serviceCount = new AtomicInteger();
        AtomicInteger endpointCount = new AtomicInteger();
        List<ListWatch<?, ?>> watches = new ArrayList<>();
        Map<String, ListWatch<?, ?>> servicesByNamespace = new TreeMap<>();
        List<Optional<String>> scopes = namespaces.isEmpty()
                ? List.of(Optional.empty())
                : namespaces.stream().map(Optional::of).toList();
        for (Optional<String> scope : scopes) {
            ListWatch<?, ?> watch = new ListWatch<>(services, scope, server, serviceCount);
            scope.ifPresent(namespace -> servicesByNamespace.put(namespace, watch));
            watches.add(watch);
            watches.add(new ListWatch<>(slices, scope, server, endpointCount));
        }
        Duration stallLimit = server.patience().multipliedBy(STALL_FACTOR).plus(interval);
        watches.forEach(watch -> watchdog.watch(watch.progress(), stallLimit));
        watchdog.watch(probeProgress, stallLimit);
        watches.forEach(watch -> run(
                ListWatch.THREAD,
                () -> watch.follow(watchesOpened::release, error -> {
                    if (!isSetAside(watch)) {
                        feed.failed(error);
                    }
                })));
        run(PROBE_THREAD, () -> probe(watches, servicesByNamespace, feed));
    }

    private void probe(List<ListWatch<?, ?>> watches, Map<String, ListWatch<?, ?>> servicesByNamespace, Feed feed)
            throws InterruptedException {
        while (true) {
            probeProgress.advance();
            if (watchesOpened.tryAcquire(interval.toNanos(), TimeUnit.NANOSECONDS)) {
                watchesOpened.drainPermits();
            }
            reloaded.refresh();
            try {
                confirm(watches, servicesByNamespace, feed);
            } catch (RegistryException e) {
                feed.failed(e);
            }
        }
    }

    /** Deleting a namespace also deletes its Roles. That must not end the import of the other namespaces. */
    private boolean isSetAside(ListWatch<?, ?> watch) {
        return origin.isPresent()
                && watch.namespace().isPresent()
                && watch.denial().isPresent();
    }

    /** Reports a contact if the watches are open and the server responds. */
    private void confirm(List<ListWatch<?, ?>> watches, Map<String, ListWatch<?, ?>> servicesByNamespace, Feed feed)
            throws InterruptedException {
        Map<String, InvalidArgument> denials = new TreeMap<>();
        for (ListWatch<?, ?> watch : watches) {
            watch.denial()
                    .filter(error -> isSetAside(watch))
                    .ifPresent(error -> denials.putIfAbsent(watch.namespace().orElseThrow(), error));
        }
        List<ListWatch<?, ?>> readable = watches.stream()
                .filter(watch -> watch.namespace().filter(denials::containsKey).isEmpty())
                .toList();
        if (readable.isEmpty()) {
            throw denials.values().iterator().next();
        }
        if (!readable.stream().allMatch(ListWatch::isCurrent)) {
            return;
        }
        readable.get(0).probe();
        if (origin.isEmpty()) {
            origin = Optional.of(config.origin(clusterUid(), namespaces));
        }
        // The API server lists a namespace that does not exist as empty.
        servicesByNamespace.forEach((namespace, watch) -> feed.problem(
                namespace,
                Optional.ofNullable(denials.get(namespace))
                        .map(Throwable::getMessage)
                        .or(() -> watch.isEmpty()
                                ? Optional.of("the Kubernetes namespace " + namespace
                                        + " has no Service; check --source-namespace")
                                : Optional.empty())));
        feed.contactExcept(denials.keySet());
    }

    /** Returns the UID of the Service that every cluster creates for its API server, unless it may not be read. */
    private Optional<String> clusterUid() throws InterruptedException {
        try {
            JsonNode list = server.get(
                    "identify",
                    "/api/v1/namespaces/default/services?fieldSelector=metadata.name%3Dkubernetes",
                    (response, request) -> ApiServer.JSON.readTree(response));
            JsonNode metadata = list.at("/items/0/metadata");
            return Optional.ofNullable(metadata.path("uid").stringValue(null))
                    .filter(uid -> metadata.path("name").asString("").equals("kubernetes"));
        } catch (ApiServer.Refusal e) {
            if (e.status == 403 || e.status == 404) {
                return Optional.empty();
            }
            throw server.unreachable("it responded with " + e.getMessage(), "check the health of the API server");
        }
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private void run(String threadName, Loop loop) {
        Thread thread = Threads.daemon(threadName, () -> {
            try {
                loop.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        threads.add(thread);
        thread.start();
    }

    @Override
    public void close() {
        threads.forEach(Thread::interrupt);
        server.close();
    }
}
