// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.runtime.Demand;
import io.tagbahn.concurrent.Jitter;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Unauthorized;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ResourceLoader;

/**
 * Watches each service from its first lookup on, and serves later lookups from memory. Results typically lag the
 * registry by tens of milliseconds. Thread-safe.
 */
public final class WatchedServices implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(WatchedServices.class);

    private static final Duration SELECTIONS_WAIT_MAX = Duration.ofSeconds(30);
    private static final Duration LISTING_RETRY_PAUSE = Duration.ofMillis(200);

    private final RegistryClient registry;
    private final LongSupplier nanos;
    private final Map<String, CallTarget> meanings;
    private final TagbahnProperties.Discovery config;
    private final Duration timeout;
    private final int servicesMax;
    /** By service id, in least-recently-used order. Guarded by itself. */
    private final Map<String, Service> services = new LinkedHashMap<>(16, 0.75f, true);

    private final Selections selections;
    /** The selections by service id. They are watched from the start, and never evicted. */
    private final Map<String, Service> selected = new HashMap<>();

    private final ServiceNames names;
    private final AtomicLong version = new AtomicLong();
    private final AtomicBoolean warnedOfNoNames = new AtomicBoolean();
    /** Completes when the first listing of the service names has ended, with any outcome. */
    private final CompletableFuture<Void> firstListing = new CompletableFuture<>();

    private volatile boolean idsRequested;
    private boolean closed;

    /**
     * Waits up to 30 s for the first result or failure of each selection.
     *
     * @throws RegistryException {@code InvalidArgument} if a meaning or a selection is invalid
     */
    public WatchedServices(RegistryClient registry, TagbahnProperties.Discovery config) {
        this(registry, config, new DefaultResourceLoader(), registry.engine().nanos());
    }

    WatchedServices(
            RegistryClient registry, TagbahnProperties.Discovery config, ResourceLoader loader, LongSupplier nanos) {
        this.nanos = nanos;
        this.registry = registry;
        this.names = new ServiceNames(registry, version::incrementAndGet);
        this.config = config;
        this.timeout = config.timeout();
        this.servicesMax = config.servicesMax();
        Map<String, CallTarget> targets = new LinkedHashMap<>();
        config.meanings().forEach((id, pattern) -> targets.put(id, CallTarget.concept(pattern)));
        this.meanings = Map.copyOf(targets);
        this.selections = new Selections(registry, config.selections(), loader);
        for (String id : config.selections().keySet()) {
            // It stays a caller while it is idle, because the registry would otherwise judge drains by an outdated
            // report.
            selected.put(id, new Service(id, (demand, listener) -> selections.watch(id, listener)));
        }
        awaitSelections();
    }

    /** A reasoner's first run can take longer than the first lookup would wait. */
    private void awaitSelections() {
        long deadlineNanos = nanos.getAsLong() + SELECTIONS_WAIT_MAX.toNanos();
        try {
            for (Service service : selected.values()) {
                if (!service.firstOutcome.await(deadlineNanos - nanos.getAsLong(), TimeUnit.NANOSECONDS)) {
                    log.warn("starting although the selection {} has no result yet", service.id);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private BiFunction<Demand, InstanceWatch.Listener, InstanceWatch> watcherOf(CallTarget target) {
        return (demand, listener) -> InstanceWatch.of(registry.withDemand(demand), target, listener);
    }

    private boolean isAlias(String serviceId) {
        return meanings.containsKey(serviceId) || selected.containsKey(serviceId);
    }

    /** Returns the backups of a selection, which no list of instances contains. */
    Ranking ranking(String serviceId) {
        Service selection = selected.get(serviceId);
        return selection == null ? Ranking.NONE : selection.watch.ranking();
    }

    RefusedHosts refusedHosts() {
        return registry.engine().refusedHosts();
    }

    LongSupplier nanos() {
        return nanos;
    }

    /** Why the instances of a service are read. */
    enum Purpose {
        USE,
        /** The reader goes through all services, which shows no demand for this one. */
        LISTING
    }

    /** One watched service. Converts its instances to Spring's type once per change. */
    private final class Service implements AutoCloseable {
        private final String id;
        /** Completes with the first list, or fails with an earlier authorization error, which waiting would not fix. */
        private final CompletableFuture<List<Instance>> firstUpdate = new CompletableFuture<>();

        private final CountDownLatch firstOutcome = new CountDownLatch(1);
        private final Demand demand = new Demand(nanos);
        private final InstanceWatch watch;
        private volatile Seen seen = new Seen(List.of(), List.of());
        private volatile Optional<RegistryException> lastFailure = Optional.empty();
        /** Whether a lookup has waited in vain for an unavailable registry. Later ones do not wait again. */
        private volatile boolean gaveUp;

        private final ConceptProbe probe;
        /** The watch of the concept with this name, while lookups fall back to it. Guarded by {@code services}. */
        private @Nullable Service concept;

        private record Seen(List<Instance> instances, List<ServiceInstance> asSpring) {}

        Service(String id, BiFunction<Demand, InstanceWatch.Listener, InstanceWatch> watcher) {
            this.id = id;
            this.probe = new ConceptProbe(registry, id, config);
            this.watch = watcher.apply(demand, new InstanceWatch.Listener() {
                @Override
                public void changed(List<Instance> instances) {
                    firstUpdate.complete(instances);
                    firstOutcome.countDown();
                    version.incrementAndGet();
                    if (!instances.isEmpty()) {
                        closeConcept();
                    }
                }

                @Override
                public void failed(RegistryException why) {
                    lastFailure = Optional.of(why);
                    firstOutcome.countDown();
                    if (why instanceof Unauthorized) {
                        firstUpdate.completeExceptionally(why);
                    }
                }
            });
            watch.first().exceptionally(closed -> {
                firstUpdate.completeExceptionally(closed);
                return List.of();
            });
        }

        Optional<List<ServiceInstance>> instances() {
            return watch.instances().map(this::asSpring);
        }

        @SuppressWarnings("ReferenceEquality") // compares identities
        List<ServiceInstance> asSpring(List<Instance> instances) {
            Seen before = seen;
            if (before.instances() == instances) {
                return before.asSpring();
            }
            // Spring's balancers ignore the weight or, if configured as weighted, treat 0 as 1.
            List<ServiceInstance> now = instances.stream()
                    .filter(Instance::canTakeCalls)
                    .<ServiceInstance>map(instance -> TagbahnServiceInstance.of(id, instance))
                    .toList();
            seen = new Seen(instances, now);
            return now;
        }

        /** Returns whether the service has available instances, even if their weight is 0. */
        boolean hasInstances() {
            return !watch.instances().orElse(List.of()).isEmpty();
        }

        private void closeConcept() {
            synchronized (services) {
                Service watched = concept;
                concept = null;
                if (watched != null) {
                    watched.close();
                }
            }
        }

        @Override
        public void close() {
            closeConcept();
            watch.close();
        }
    }

    /**
     * Returns the semantic aliases and the service names. The list is empty while the registry has never returned one,
     * because Spring Cloud Gateway exits if this call fails at its start. It fails only if access is denied.
     */
    CompletableFuture<List<String>> idsAsync() {
        idsRequested = true;
        return fetchNames(nanos.getAsLong() + timeout.toNanos()).handle((listed, error) -> {
            firstListing.complete(null);
            if (error == null) {
                return knownIds();
            }
            RegistryException cause = failure("the service names", error);
            if (cause instanceof Unauthorized) {
                throw cause;
            }
            if (!warnedOfNoNames.getAndSet(true)) {
                log.warn("listing no services until the registry responds: {}", cause.getMessage());
            }
            return List.of();
        });
    }

    /** Like the first lookup of a service, the first listing is retried until the timeout if the registry is slow or busy. */
    private CompletableFuture<List<String>> fetchNames(long deadlineNanos) {
        return names.fetch().exceptionallyCompose(error -> {
            RegistryException cause = failure("the service names", error);
            if (firstListing.isDone()
                    || nanos.getAsLong() - deadlineNanos >= 0
                    || registry.engine().isClosed()
                    || cause instanceof Unauthorized
                    || cause instanceof RegistryFault) {
                return CompletableFuture.failedFuture(error);
            }
            Duration pause = Jitter.shorten(LISTING_RETRY_PAUSE, ThreadLocalRandom.current());
            // The client's timer would drop the retry if the client is closed, and the listing would never end.
            return CompletableFuture.runAsync(() -> LockSupport.parkNanos(pause.toNanos()), Thread::startVirtualThread)
                    .thenCompose(_ -> fetchNames(deadlineNanos));
        });
    }

    /** Blocking version of {@link #idsAsync}. */
    List<String> ids() {
        return await("the service names", idsAsync());
    }

    /** Returns the semantic aliases and the service names that are known without asking the registry. */
    List<String> knownIds() {
        // A restarted registry may not list a service yet whose instances are retained here.
        return Stream.of(meanings.keySet(), selected.keySet(), names.last().orElse(List.of()), withInstances())
                .flatMap(Collection::stream)
                .distinct()
                .toList();
    }

    /** Returns whether {@link #idsAsync} lists an id. */
    boolean isListed(String serviceId) {
        return names.last()
                .filter(listed -> isAlias(serviceId) || listed.contains(serviceId))
                .isPresent();
    }

    private List<String> withInstances() {
        synchronized (services) {
            return services.values().stream()
                    .filter(service -> !service.instances().orElse(List.of()).isEmpty())
                    .map(service -> service.id)
                    .toList();
        }
    }

    /** Returns whether the application has ever asked for the service ids. */
    boolean idsRequested() {
        return idsRequested;
    }

    /** Returns a number that grows whenever the service names or the instances of a watched service change. */
    long version() {
        return version.get();
    }

    /**
     * Returns the current instances of a service, or an empty list if there are none. Leaves out instances of
     * weight 0. An id in upper case, as Eureka writes it, also finds a service whose name differs only in case. An id
     * that names no service, in any status, finds the instances of the concept with that name.
     *
     * @return a future that is safe to cancel, as Reactor does after use. Before the first list has arrived, it fails
     *     with a {@link RegistryException} on timeout, or immediately with {@link Unauthorized} if access is denied
     */
    public CompletableFuture<List<ServiceInstance>> instancesAsync(String serviceId) {
        return instancesAsync(serviceId, Purpose.USE);
    }

    CompletableFuture<List<ServiceInstance>> instancesAsync(String serviceId, Purpose purpose) {
        return isAlias(serviceId)
                ? exactly(serviceId, purpose)
                : orElse(byName(serviceId, purpose), () -> byConcept(serviceId, purpose));
    }

    /**
     * Returns whether a lookup found these instances only by falling back to a concept. A service of that name in
     * another discovery client takes precedence over them.
     */
    boolean isFallback(String serviceId, List<ServiceInstance> found) {
        return !isAlias(serviceId)
                && !found.isEmpty()
                && found.get(0) instanceof TagbahnServiceInstance first
                && !first.instance().serviceName().value().equalsIgnoreCase(serviceId);
    }

    private CompletableFuture<List<ServiceInstance>> byName(String serviceId, Purpose purpose) {
        CompletableFuture<List<ServiceInstance>> exact = exactly(serviceId, purpose);
        String lowerCase = serviceId.toLowerCase(Locale.ROOT);
        if (lowerCase.equals(serviceId) || !serviceId.equals(serviceId.toUpperCase(Locale.ROOT))) {
            return exact;
        }
        // Listings omit the fallback namespaces, so the usual spelling is tried without one.
        return orElse(orElse(exact, () -> exactly(lowerCase, purpose)), () -> asListed(serviceId, purpose));
    }

    /** Tries an alternative if a lookup has no instances or fails. If that finds none either, the first outcome stands. */
    private static CompletableFuture<List<ServiceInstance>> orElse(
            CompletableFuture<List<ServiceInstance>> first,
            Supplier<CompletableFuture<List<ServiceInstance>>> alternative) {
        return first.exceptionally(error -> List.of())
                .thenCompose(found -> found.isEmpty() ? alternative.get().exceptionally(error -> List.of()) : first)
                .thenCompose(found -> found.isEmpty() ? first : CompletableFuture.completedFuture(found));
    }

    /** Looks up the only listed name that equals an id, ignoring case. */
    private CompletableFuture<List<ServiceInstance>> asListed(String serviceId, Purpose purpose) {
        return listed().thenCompose(done -> {
            List<String> spellings =
                    knownIds().stream().filter(serviceId::equalsIgnoreCase).toList();
            return spellings.size() == 1
                    ? exactly(spellings.get(0), purpose)
                    : CompletableFuture.completedFuture(List.of());
        });
    }

    /** Waits for the first listing of the service names. After that, {@link HeartbeatPublisher} keeps them current. */
    private CompletableFuture<?> listed() {
        return idsRequested ? firstListing : idsAsync();
    }

    /** Looks up the concept with this name. A drained service still hides the concept, as it does in Eureka's API. */
    private CompletableFuture<List<ServiceInstance>> byConcept(String serviceId, Purpose purpose) {
        CompletableFuture<List<ServiceInstance>> none = CompletableFuture.completedFuture(List.of());
        return CompletableFuture.completedFuture(serviceId)
                .thenApply(this::service)
                .thenCompose(this::namesOnlyAConcept)
                .thenCompose(fallsBack -> fallsBack ? instancesOf(concept(serviceId), purpose) : none);
    }

    private CompletableFuture<Boolean> namesOnlyAConcept(Service service) {
        CompletableFuture<Boolean> no = CompletableFuture.completedFuture(false);
        if (service.hasInstances()) {
            return no;
        }
        return service.probe
                .isConcept()
                .thenCompose(isConcept -> isConcept ? listed().thenApply(done -> names.lacks(service.id)) : no);
    }

    private Service concept(String serviceId) {
        synchronized (services) {
            Service named = service(serviceId);
            Service concept = named.concept;
            if (concept == null) {
                log.info("no service is named {}; using the concept of that name", serviceId);
                concept = new Service(serviceId, watcherOf(CallTarget.concept(serviceId)));
                named.concept = concept;
            }
            return concept;
        }
    }

    private CompletableFuture<List<ServiceInstance>> exactly(String serviceId, Purpose purpose) {
        try {
            return instancesOf(service(serviceId), purpose);
        } catch (RegistryException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<List<ServiceInstance>> instancesOf(Service service, Purpose purpose) {
        if (purpose == Purpose.USE) {
            service.demand.used();
        }
        Optional<List<ServiceInstance>> known = service.instances();
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known.get());
        }
        CompletableFuture<List<ServiceInstance>> first = service.firstUpdate.thenApply(service::asSpring);
        // Not orTimeout, whose thread would keep the class loader of an undeployed application alive.
        registry.engine()
                .after(
                        service.gaveUp ? Duration.ZERO : timeout,
                        () -> first.completeExceptionally(new TimeoutException()));
        return first.exceptionallyCompose(error -> {
            Optional<RegistryException> lastFailure = service.lastFailure;
            service.gaveUp = lastFailure.isPresent();
            String what = "the instances of " + service.id;
            return CompletableFuture.failedFuture(
                    lastFailure.isPresent() && error instanceof TimeoutException
                            ? notReady(what, String.valueOf(lastFailure.get().getMessage()))
                            : failure(what, error));
        });
    }

    /**
     * Returns the current instances of a service. The first lookup blocks until the registry responds.
     *
     * @throws RegistryException if the first list does not arrive within the timeout; {@link Unauthorized},
     *     immediately, if access is denied before it arrives
     */
    public List<ServiceInstance> instances(String serviceId) {
        return await("the instances of " + serviceId, instancesAsync(serviceId));
    }

    private <T> T await(String what, CompletableFuture<T> answer) {
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw failure(what, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotReady("interrupted while waiting for " + what, Optional.empty());
        }
    }

    private RegistryException failure(String what, Throwable error) {
        Throwable cause = error;
        while ((cause instanceof ExecutionException || cause instanceof CompletionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof RegistryException known) {
            return known;
        }
        String why = cause instanceof TimeoutException
                ? "no response within " + timeout.toMillis() + " ms"
                : String.valueOf(cause);
        return notReady(what, why);
    }

    private static NotReady notReady(String what, String why) {
        return new NotReady("cannot get " + what + " from the registry: " + why, Optional.empty());
    }

    private Service service(String serviceId) {
        synchronized (services) {
            if (closed) {
                throw new NotReady("the application is shutting down", Optional.empty());
            }
            Service known = selected.getOrDefault(serviceId, services.get(serviceId));
            if (known != null) {
                return known;
            }
            CallTarget meaning = meanings.get(serviceId);
            CallTarget target = meaning == null ? CallTarget.named(serviceId) : meaning;
            Service started = new Service(serviceId, watcherOf(target));
            services.put(serviceId, started);
            if (services.size() > servicesMax) {
                var eldest = services.entrySet().iterator();
                eldest.next().getValue().close();
                eldest.remove();
            }
            return started;
        }
    }

    /** Returns the number of watched services. */
    int size() {
        synchronized (services) {
            return services.size();
        }
    }

    @Override
    public void close() {
        synchronized (services) {
            closed = true;
            services.values().forEach(Service::close);
            services.clear();
            selected.values().forEach(Service::close);
            selections.close();
        }
    }
}
