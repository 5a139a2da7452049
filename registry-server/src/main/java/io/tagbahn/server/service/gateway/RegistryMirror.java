// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Availability;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Scope;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.read.RecordMirror;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.MirrorLag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A followed copy of all registrations, whatever their status, with the concepts that each offers. It serves the APIs of
 * other registries, whose clients expect unhealthy instances and whole catalogs. Thread-safe.
 *
 * <p>An API builds its own index from {@link #follow}, and its routes reach that index only through {@link Mirrored}.
 */
public final class RegistryMirror implements AutoCloseable {

    /** Receives changes on the mirror's thread. */
    public interface Listener {
        /** @param updated after a change of the ontologies, all instances of the namespace */
        void changed(Namespace namespace, List<MirroredInstance> updated, List<InstanceId> removed);
    }

    private static final Duration ONTOLOGY_CHECK = Duration.ofMillis(100);
    private static final Duration ONTOLOGY_WAIT = Duration.ofSeconds(1);

    private final RequestGuard guard;

    private final Scheduler thread;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final List<Consumer<List<MirroredInstance>>> loadListeners = new CopyOnWriteArrayList<>();

    /** By store key. Confined to the thread. */
    private final Map<InstanceId, RegistrationView> registrations = new HashMap<>();

    private volatile @Nullable RecordMirror records;

    /** The closure from which the listeners' concepts derive. Null until the ontologies are loaded. */
    private volatile @Nullable TermClosure applied;

    /** @param thread runs the mirror and its listeners */
    public RegistryMirror(RequestGuard guard, Scheduler thread) {
        this.guard = guard;

        this.thread = thread;
    }

    /** Adds a listener. Call before {@link #start}. */
    public void follow(Listener listener) {
        listeners.add(listener);
    }

    /**
     * Adds a listener for the changes that happened while the mirror did not follow the cluster. It runs before the other
     * listeners get these changes. Call before {@link #start}.
     */
    public void onLoad(Consumer<List<MirroredInstance>> listener) {
        loadListeners.add(listener);
    }

    /** Starts following, once the node has joined its cluster. */
    public void start() {
        thread.execute(this::followOntologies);
        RecordMirror started = guard.data().cluster().mirror(thread, this::changed);
        records = started;
        started.start();
    }

    private void followOntologies() {
        thread.after(ONTOLOGY_CHECK, this::followOntologies);
        if (guard.data().ontologies().isReady()) {
            apply(guard.ontologies().latest());
        }
    }

    private void apply(TermClosure closure) {
        if (!closure.equals(applied)) {
            publish(closure, registrations.values(), List.of());
            applied = closure;
        }
    }

    private void changed(List<Change.RecordCopy> updated, List<InstanceId> removed) {
        List<RegistrationView> views = new ArrayList<>(updated.size());
        for (Change.RecordCopy record : updated) {
            RegistrationView view = RegistrationView.of(record);
            views.add(view);
            registrations.put(record.id(), view);
        }
        removed.forEach(registrations::remove);
        TermClosure closure = applied;
        if (closure != null) {
            publish(closure, views, removed);
        }
    }

    private void publish(TermClosure closure, Collection<RegistrationView> views, List<InstanceId> removed) {
        Map<Set<String>, List<String>> namesByTerms = new HashMap<>();
        Function<RegistrationView, MirroredInstance> withConcepts = view -> new MirroredInstance(
                view,
                namesByTerms.computeIfAbsent(
                        closure.concepts()
                                .advertisedTerms(view.instance().serviceName().value(), view.tags()),
                        closure.concepts()::shortNamesThrough));
        Map<Namespace, List<MirroredInstance>> updated = views.stream()
                .collect(groupingBy(view -> view.instance().namespace(), mapping(withConcepts, toList())));
        Map<Namespace, List<InstanceId>> gone =
                removed.stream().collect(groupingBy(StoreKeys::namespace, mapping(StoreKeys::plain, toList())));
        Stream.concat(updated.keySet().stream(), gone.keySet().stream())
                .distinct()
                .forEach(namespace -> {
                    List<MirroredInstance> instances = updated.getOrDefault(namespace, List.of());
                    if (!isComplete()) {
                        loadListeners.forEach(listener -> listener.accept(instances));
                    }
                    listeners.forEach(listener ->
                            listener.changed(namespace, instances, gone.getOrDefault(namespace, List.of())));
                });
    }

    static MirroredInstance withConcepts(RegistrationView view, TermClosure closure) {
        return new MirroredInstance(
                view,
                closure.concepts()
                        .shortNamesOffered(view.instance().serviceName().value(), view.tags()));
    }

    /**
     * Authorizes a read, and waits briefly if the copy is not current.
     *
     * @return fails with {@link io.tagbahn.model.Unauthorized} or {@link io.tagbahn.model.NotReady}
     */
    public CompletionStage<Viewer> read(CallContext context) {
        return guard.admit(context, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            Viewer viewer = new Viewer(gateway.caller(), context);
            viewer.checkFallback();
            viewer.checkConcepts();
            return isCurrent()
                    ? CompletableFuture.completedFuture(viewer)
                    : guard.polls()
                            .whileAllowed(
                                    gateway.caller(),
                                    catchUp(Optional.empty())
                                            .thenApply(lag -> {
                                                viewer.checkConcepts();
                                                return viewer;
                                            })
                                            .toCompletableFuture());
        });
    }

    /**
     * Returns a test of whether a stored registration is within the limits for a token's writes, or empty if the token has
     * no limits. An API uses it to choose among registrations; each write is still authorized when it is made.
     *
     * @throws io.tagbahn.model.Unauthorized if the token is invalid or has no rule for the namespace
     */
    public Optional<WriteLimits> writeLimits(CallContext context) {
        Principal caller = guard.caller(context, Permissions.ANY_RULE);
        return caller.isUnlimited()
                ? Optional.empty()
                : Optional.of(new WriteLimits(
                        caller.id(),
                        view -> Permissions.mayModify(
                                caller, view.instance(), view.tags(), view.generation(), guard.closureFor(caller))));
    }

    /** @param token the id of the token that has these limits */
    public record WriteLimits(String token, Predicate<RegistrationView> covers) {}

    /** Completes once the listeners have received every write that was acknowledged before this call, and this node's ontologies. */
    CompletionStage<MirrorLag> catchUp(Optional<Duration> lagMax) {
        RecordMirror started = records;
        if (started == null) {
            return CompletableFuture.failedFuture(RecordMirror.incomplete());
        }
        return guard.afterHold(CallContext.NONE, () -> started.catchUp(lagMax))
                .thenCompose(lag -> guard.data().ontologies().isAboutToCatchUp()
                        ? guard.ontologies().await(ONTOLOGY_WAIT).thenApply(released -> lag)
                        : CompletableFuture.completedFuture(lag))
                .thenApplyAsync(
                        lag -> {
                            apply(guard.ontologies().latest());
                            checkComplete();
                            return lag;
                        },
                        thread);
    }

    /** Returns false if a read must {@link #catchUp} first, as after a pause or a change of the ontologies. */
    private boolean isCurrent() {
        RecordMirror started = records;
        return started != null
                && started.isCurrent()
                && !guard.isHolding()
                && !guard.data().ontologies().isAboutToCatchUp()
                && guard.ontologies().latest().equals(applied);
    }

    /** Returns true unless registrations may be missing from the copy. */
    boolean isComplete() {
        RecordMirror started = records;
        return started != null && started.isComplete() && applied != null;
    }

    private void checkComplete() {
        if (!isComplete()) {
            throw RecordMirror.incomplete();
        }
    }

    /** Returns true if this node answers reads from the copy, at once or after a short wait. It is for health probes. */
    public boolean isServing() {
        return guard.isServing() && isComplete();
    }

    @Override
    public void close() {
        RecordMirror started = records;
        if (started != null) {
            started.close();
        }
    }

    /**
     * An authorized reader. It sees what a listing of registrations would show to its token. The copy was current when the
     * reader was created. A response after a wait needs a {@link MirrorLag}, which only a copy that is current again gives.
     */
    public final class Viewer {

        private final Principal caller;

        private final CallContext context;
        private final boolean fallsBack;

        private Viewer(Principal caller, CallContext context) {
            this.caller = caller;
            this.context = context;
            this.fallsBack = context.fallback();
        }

        /** Runs a lookup, and records it as {@link Gateway#lookUp} does. */
        public <T> CompletionStage<T> lookUp(
                RecordedQuery query, Supplier<CompletionStage<T>> lookup, Function<T, Stream<Instance>> found) {
            return guard.callers().lookUp(caller, context, query, lookup, found);
        }

        /** Like {@link #lookUp}, for a long poll. */
        public <T> CompletionStage<T> watch(
                RecordedQuery query, Supplier<CompletionStage<T>> poll, Function<T, Stream<Instance>> found) {
            return guard.callers().watch(caller, context, query, MeaningSince.EVER, false, poll, found);
        }

        /** Records a lookup whose response may come from a cache. Whoever fills the cache passes the result to {@link #found}. Run the returned task after that. */
        public Runnable asked(RecordedQuery query) {
            return guard.callers().asked(caller, context, query);
        }

        public void found(RecordedQuery query, Supplier<Stream<Instance>> available) {
            guard.callers().found(caller, context, query, available);
        }

        /** See {@link RecordMirror#refresh}. */
        public CompletionStage<MirrorLag> refresh() {
            return Objects.requireNonNull(records).refresh();
        }

        /** See {@link RecordMirror#catchUp(Optional)}. */
        public CompletionStage<MirrorLag> catchUp(Optional<Duration> lagMax) {
            return RegistryMirror.this.catchUp(lagMax);
        }

        /** Returns the copy's lag after a wait, or empty if the reader must {@link #catchUp} before it is answered. */
        public Optional<MirrorLag> lagIfCurrent() {
            return isCurrent() ? Optional.of(Objects.requireNonNull(records).staleness()) : Optional.empty();
        }

        void checkComplete() {
            RegistryMirror.this.checkComplete();
        }

        /** Returns true if a native concept lookup would now be marked as incomplete. */
        public boolean mayBeIncomplete() {
            return isIsolated() || mayLackConcepts();
        }

        /** Returns true if the copy may lack the writes of nodes that are cut off. That can last, so it is marked but still served. */
        public boolean isIsolated() {
            Cluster cluster = guard.data().cluster();
            return cluster.isolation().affectsAllHomes(cluster.view());
        }

        /** Returns the error for a name that the copy lacks. "Not found" has no mark and may be cached, so a node that is cut off refuses. */
        public RegistryException notFound(String message) {
            return isIsolated() ? ReadGap.ISOLATED.error() : new NotFound(message);
        }

        /** Returns the mark of a response. The copy does not know whether expiry is paused. */
        public DegradedReason degradedReason() {
            return mayBeIncomplete() ? DegradedReason.INCOMPLETE : DegradedReason.NONE;
        }

        private boolean mayLackConcepts() {
            return mayLackInstances() || guard.closureIfCurrent().isEmpty();
        }

        private boolean mayLackInstances() {
            return guard.data().cluster().mayLackInstances();
        }

        /**
         * Refuses a response that would make its reader drop live instances. After an error, a reader keeps those that it has.
         *
         * @throws io.tagbahn.model.NotReady if missing data may be the reason for what the read lacks
         */
        public void checkMayAnswer(Finding finding) {
            boolean misleads = switch (finding) {
                case INSTANCES -> false;
                case LISTING -> guard.data().cluster().mayLackServices();
                case NOTHING -> mayLackInstances();
                case NOTHING_BY_CONCEPT -> mayLackConcepts();
            };
            if (misleads) {
                throw new NotReady(
                        "the result may lack live instances, because this node is recovering or lacks a change to the ontologies; retry later or on another node",
                        Optional.of(RequestGuard.NOT_READY_RETRY));
            }
        }

        /** Returns the namespace of the request. */
        public Namespace namespace() {
            return caller.namespace();
        }

        /**
         * Returns the namespaces that may answer a lookup now: that of the request, and then its fallback list.
         */
        public List<Namespace> lookupOrder() {
            List<Namespace> fallback = fallsBack ? guard.namespaces().fallback(namespace()) : List.of();
            return fallback.isEmpty()
                    ? List.of(namespace())
                    : Stream.concat(Stream.of(namespace()), fallback.stream()).toList();
        }

        /**
         * Returns the candidate that answers a lookup: the first that has an available instance, or else the first.
         * Unconfirmed copies count only if no candidate has another available instance.
         *
         * @param candidates one for each namespace of the {@link #lookupOrder}
         * @param available returns a candidate's available instances, with their effective weights
         */
        public static <T> T answering(List<T> candidates, Function<T, Stream<Instance>> available) {
            if (candidates.size() == 1) {
                return candidates.get(0);
            }
            return Availability.firstBest(candidates, each -> Availability.ofBest(available.apply(each)));
        }

        /** Returns the id of the token if it is limited. All other readers see the same. */
        public Optional<String> limitedToken() {
            return caller.isUnlimited() ? Optional.empty() : Optional.of(caller.id());
        }

        /**
         * Returns an instance with the tags that the token may see and the concepts that follow from them, or empty if the
         * token may not see the instance.
         *
         * @param ownPrefix starts the metadata keys of the calling API, which must filter their values by the returned tags
         */
        public Optional<MirroredInstance> visible(MirroredInstance instance, String ownPrefix) {
            RegistrationView whole = instance.registration();
            TermClosure closure = Objects.requireNonNull(applied);
            return new TokenVisibility(caller, () -> closure)
                    .visible(whole, key -> key.startsWith(ownPrefix))
                    .map(view -> view.tags().size() == whole.tags().size()
                            ? new MirroredInstance(view, instance.concepts())
                            : withConcepts(view, closure));
        }

        /**
         * @throws io.tagbahn.model.Unauthorized if the token was revoked or has expired during a long poll
         * @throws io.tagbahn.model.NotFound if the namespace was deleted during it
         */
        public void recheck() {
            guard.polls().recheck(caller);
            checkFallback();
            checkConcepts();
        }

        private void checkConcepts() {
            if (caller.dependsOnConcepts(Scope.READ)) {
                guard.data().ontologies().checkCaughtUp();
            }
        }

        private void checkFallback() {
            if (fallsBack) {
                guard.namespaces().checkFallback(namespace());
            }
        }

        /** Fails a long poll as soon as the token is revoked or the namespace is deleted. */
        public void whileAllowed(CompletableFuture<?> poll) {
            guard.polls().whileAllowed(caller, poll);
        }

        /** Shortens the wait of a long poll at random, and so that it ends when the token expires. */
        public Duration pollWait(Duration wait) {
            return guard.polls().shortenWait(caller, wait);
        }
    }
}
