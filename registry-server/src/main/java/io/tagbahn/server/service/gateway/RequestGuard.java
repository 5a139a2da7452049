// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.closure.UnknownName;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.AccessMode;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.callers.report.CallerRecord;
import io.tagbahn.server.census.ConceptCensus;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.namespace.Namespaces;
import io.tagbahn.server.trace.Span;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The checks that every request passes first: the node's phase, authentication, the namespace, authorization and the deadline.
 * Thread-safe.
 *
 * <p>Authorization happens here for all protocols. An edge only forwards the token's text. A request that passes
 * gets a {@link Gateway}.
 *
 * <p>A request never gets outdated data without a mark.
 * Tokens, fallback lists and ontologies are checked where they are obtained, so a request
 * that needs one of them waits briefly or fails with {@link NotReady}, and a request that needs none is not delayed.
 */
public final class RequestGuard {

    public static final Duration READ_DEADLINE_DEFAULT = Duration.ofSeconds(1);
    public static final Duration WRITE_DEADLINE_DEFAULT = Duration.ofSeconds(10);
    /** The default timeout of requests that may scan all registrations or entries. */
    public static final Duration SCAN_DEADLINE_DEFAULT = Duration.ofSeconds(10);

    public static final Duration NOT_READY_RETRY = Duration.ofSeconds(1);

    private final Access access;
    private final NodeData data;
    private final CurrentOntologies closure;
    private final LongSupplier ticker;
    private final Deadlines deadlines;
    private final Auditor auditor;
    private final Namespaces namespaces = new Namespaces();
    private final Denials denials = new Denials();
    private final DenialLog denialLog = new DenialLog(this);
    private final ShapeGate shapes = new ShapeGate(this);
    private final OpenPolls polls;
    private final LimitedRenewals limitedRenewals;
    private final CallerRecord callers;
    private final Function<Namespace, ConceptCensus> censuses;
    private volatile Phase phase = Phase.STARTING;

    /**
     * @param access authenticates tokens
     * @param node this node's id
     * @param timeoutMin the least timeout of a request that has no deadline
     */
    public RequestGuard(Access access, NodeData data, String node, LongSupplier ticker, Duration timeoutMin) {
        this.access = access;
        this.data = data;
        this.closure = new CurrentOntologies(data);
        this.ticker = ticker;
        this.deadlines = new Deadlines(ticker, timeoutMin);
        this.auditor = new Auditor(this, access, node);
        this.polls = new OpenPolls(access, data, namespaces, denials);
        this.callers = new CallerRecord(new CallerRecord.Sources(
                access, namespaces, data::cluster, this::closure, ticker, this::checkDeadline));
        namespaces.onChange(polls::endDenied);
        namespaces.onChange(() -> data.store().leaseEvents().retain(namespaces::exists));
        this.limitedRenewals = new LimitedRenewals(this, data::cluster, ticker);
        this.censuses = ConceptCensus.byNamespace(data::cluster, ticker);
    }

    /** The writes to an instance that need different scopes. A renewal counts as a registration. */
    public enum Write {
        REGISTER,
        DEREGISTER,
        SET_STATUS
    }

    public interface Call<T> {
        CompletionStage<T> start(long deadlineNanos);
    }

    /** A request that needs its caller, or the data that the caller may use. */
    public interface GatewayCall<T> {
        CompletionStage<T> start(long deadlineNanos, Gateway gateway);
    }

    public void phase(Phase newPhase) {
        phase = newPhase;
    }

    public boolean isReady() {
        return phase == Phase.READY;
    }

    /** Returns true if this node has its data, ontologies and current tokens, so that it is worth sending requests to. */
    public boolean isServing() {
        return isReady()
                && data.isReady()
                && !data.cluster().isStalled()
                && data.ontologies().hasStarted()
                && access.isAvailable();
    }

    public ShapeGate shapes() {
        return shapes;
    }

    /** Returns the namespaces that requests may use. */
    public Namespaces namespaces() {
        return namespaces;
    }

    /**
     * Returns the namespace of a request, for an edge that keeps state per namespace. The request is authorized later.
     *
     * @throws Unauthorized if the token is invalid
     */
    public Namespace namespace(CallContext context) {
        return context.namespace().orElseGet(() -> caller(context).namespace());
    }

    /**
     * Returns the namespaces in which the caller has the read scope.
     *
     * @throws Unauthorized if the token is invalid
     */
    public List<Namespace> readableNamespaces(CallContext context) {
        checkPhase();
        Principal caller = denials.counting(() -> caller(context));
        namespaces.checkCaughtUp();
        return namespaces.all().stream()
                .map(NamespaceInfo::name)
                .filter(name -> caller.in(name).has(Scope.READ))
                .toList();
    }

    /** Returns the facts about this node that belong to no namespace. */
    public NodeData data() {
        return data;
    }

    /**
     * Returns the closure of the cluster's ontologies.
     *
     * @throws NotReady if this node's ontologies may be outdated
     */
    public TermClosure closure() {
        return closure.get();
    }

    /** Like {@link #closure}, but the ontologies may be outdated. */
    TermClosure latestClosure() {
        return closure.latest();
    }

    /** Like {@link #closure}, for advice that a response can do without. It is empty if the ontologies may be outdated. */
    public Optional<TermClosure> closureIfCurrent() {
        return closure.ifCurrent();
    }

    /** See {@link CurrentOntologies#resolve}. */
    public <T> T resolveNames(Function<TermClosure, T> resolver) {
        return closure.resolve(resolver);
    }

    /** See {@link CurrentOntologies#toAuthorize}. */
    public Supplier<TermClosure> closureFor(Principal caller) {
        return closure.toAuthorize(caller);
    }

    public CallerRecord callers() {
        return callers;
    }

    CurrentOntologies ontologies() {
        return closure;
    }

    Access access() {
        return access;
    }

    LimitedRenewals limitedRenewals() {
        return limitedRenewals;
    }

    ConceptCensus census(Namespace namespace) {
        return censuses.apply(namespace);
    }

    /** Returns the counters of unauthorized requests. */
    public Denials denials() {
        return denials;
    }

    public Auditor auditor() {
        return auditor;
    }

    OpenPolls polls() {
        return polls;
    }

    public DenialLog denialLog() {
        return denialLog;
    }

    // ------------------------------------------------------------ starting requests

    public <T> CompletionStage<T> read(CallContext context, Permission permission, Call<T> call) {
        return admit(context, permission, READ_DEADLINE_DEFAULT, call);
    }

    public <T> CompletionStage<T> read(CallContext context, Permission permission, GatewayCall<T> call) {
        return admit(context, permission, READ_DEADLINE_DEFAULT, call);
    }

    public <T> CompletionStage<T> write(CallContext context, Permission permission, GatewayCall<T> call) {
        return admit(context, permission, WRITE_DEADLINE_DEFAULT, call);
    }

    public <T> CompletionStage<T> admit(
            CallContext context, Permission permission, Duration defaultTimeout, Call<T> call) {
        return admit(context, permission, defaultTimeout, (deadlineNanos, gateway) -> call.start(deadlineNanos));
    }

    /**
     * Checks the phase, the permission and the deadline, then starts the request. If this node's process has just been
     * paused, the request waits first; see {@link #afterHold}.
     *
     * @param defaultTimeout the timeout to use if the request has no deadline
     */
    public <T> CompletionStage<T> admit(
            CallContext context, Permission permission, Duration defaultTimeout, GatewayCall<T> call) {
        if (!isHolding()) {
            return startOrWait(context, permission, defaultTimeout, call);
        }
        long arrivalNanos = ticker.getAsLong();
        return afterHold(
                context,
                () -> startOrWait(deadlines.deductWait(arrivalNanos, context), permission, defaultTimeout, call));
    }

    /** See {@link Cluster#isHolding}. Without tokens and namespaces, requests have nothing to wait for. */
    boolean isHolding() {
        return isReady()
                && (access.mode() != AccessMode.OPEN || namespaces.areInUse())
                && data.cluster().isHolding();
    }

    /**
     * Runs a step at once, or after a {@link Cluster#hold} if this node has just been paused. The hold takes at most
     * half of the request's deadline, so that the caller has time to try another node.
     */
    public <T> CompletionStage<T> afterHold(CallContext context, Supplier<CompletionStage<T>> step) {
        if (!isHolding()) {
            return step.get();
        }
        Optional<Duration> patience = context.deadline().map(deadline -> deadline.dividedBy(2));
        return Span.carried(data.cluster().hold(patience)).thenCompose(released -> step.get());
    }

    /**
     * Starts a request. If it needs ontologies that this node is still fetching, it waits for them for up to half of
     * its deadline, and then starts again.
     */
    private <T> CompletionStage<T> startOrWait(
            CallContext context, Permission permission, Duration defaultTimeout, GatewayCall<T> call) {
        try {
            return run(context, permission, defaultTimeout, call);
        } catch (RegistryException e) {
            if (!e.isDueTo(ErrorCause.ONTOLOGIES_BEHIND)) {
                return CompletableFuture.failedFuture(e);
            }
        }
        long arrivalNanos = ticker.getAsLong();
        return Span.carried(
                        closure.await(deadlines.timeout(context, defaultTimeout).dividedBy(2)))
                .thenCompose(
                        released -> run(deadlines.deductWait(arrivalNanos, context), permission, defaultTimeout, call));
    }

    private <T> CompletionStage<T> run(
            CallContext context, Permission permission, Duration defaultTimeout, GatewayCall<T> call) {
        checkPhase();
        // Authorize before checking the deadline, so that an expired deadline cannot hide a denial from the audit log.
        Principal caller = caller(context, permission);
        long deadlineNanos = deadlines.start(context, defaultTimeout);
        try {
            return call.start(deadlineNanos, new Gateway(this, caller, context));
        } catch (InvalidArgument e) {
            if (!UnknownName.caused(e)) {
                throw e;
            }
            return data.withSuggestions(e).thenCompose(CompletableFuture::failedFuture);
        }
    }

    private void checkPhase() {
        switch (phase) {
            case READY -> data.cluster().checkNotStalled();
            case STARTING -> throw new NotReady("node is starting", Optional.of(NOT_READY_RETRY));
            case STOPPING -> throw new NotReady("node is stopping; retry on another node", Optional.empty());
        }
    }

    /** @throws Overloaded if the deadline has passed; call this only before the request has changed anything */
    public void checkDeadline(long deadlineNanos) {
        deadlines.check(deadlineNanos);
    }

    /** Returns the deadline of a read that precedes a write. A home that hangs must not use up the write's time. */
    long preliminaryDeadline(long deadlineNanos) {
        return deadlines.firstStep(deadlineNanos, READ_DEADLINE_DEFAULT);
    }

    // ------------------------------------------------------------ authorization

    /** @throws Unauthorized if the token is invalid */
    public Principal caller(CallContext context) {
        Principal caller = access.caller(context.token());
        return context.namespace().isPresent() ? caller.in(context.namespace().get()) : caller;
    }

    /**
     * Returns the caller with only the rules that grant the permission.
     *
     * @throws Unauthorized if there are none
     */
    Principal caller(CallContext context, Permission permission) {
        return denials.counting(() -> {
            Principal authenticated = caller(context);
            Principal caller = permission.check(authenticated, closureFor(authenticated));
            // A caller learns nothing about the namespaces that it may not use, not even from a request about the
            // cluster.
            if (caller.hasRuleForNamespace()) {
                namespaces.checkExists(
                        caller.namespace(), namespace -> caller.in(namespace).has(Scope.READ));
            }
            return caller;
        });
    }

    /**
     * Checks that the caller has the read scope. Works in every phase.
     *
     * @throws Unauthorized if it does not
     */
    public void checkReadScope(CallContext context) {
        caller(context, Permissions.READ);
    }

    /**
     * Checks that the caller may read metrics. Works in every phase.
     *
     * @return whether it may also read the metrics of each namespace
     * @throws Unauthorized if it may not
     */
    public boolean checkReadMetrics(CallContext context) {
        return denials.counting(() -> Permissions.READ_METRICS.check(caller(context), closure))
                .readsAllNamespaces();
    }

    /**
     * Checks that the caller is authenticated, so that no memory is spent on an anonymous request.
     *
     * @throws Unauthorized if a token is required and is missing or invalid
     */
    public void authenticate(CallContext context) {
        caller(context, Permissions.ANY_TOKEN);
    }

    /**
     * Checks that the caller has a rule for the request's namespace, and that the namespace exists.
     *
     * @throws Unauthorized if it has none
     */
    public void checkNamespace(CallContext context) {
        caller(context, Permissions.ANY_RULE);
    }

    /**
     * Authorizes a write to a stored registration ahead of time, so that a request with several writes makes none if it
     * may not make all. Each write is still authorized when it is made.
     *
     * @throws Unauthorized if the write would be denied
     */
    public void checkWrite(CallContext context, Write write, RegistrationView stored) {
        checkWrite(
                context,
                write,
                Permissions.modify(stored.instance(), stored.tags(), stored.generation()),
                Map.of("instance", stored.instance().id().toString()));
    }

    /** Like {@link #checkWrite(CallContext, Write, RegistrationView)}, for a service's instance that is not registered. */
    public void checkWrite(CallContext context, Write write, String service) {
        checkWrite(context, write, Permissions.modifyService(service), Map.of("service", service));
    }

    private void checkWrite(CallContext context, Write write, Permission permission, Map<String, String> details) {
        try {
            caller(context, scopeOf(write).and(permission));
        } catch (Unauthorized denial) {
            if (write == Write.REGISTER) {
                denialLog.record("register", details, context, denial);
            }
            throw denial;
        }
    }

    private static Permission scopeOf(Write write) {
        return switch (write) {
            case REGISTER -> Permissions.REGISTER;
            case DEREGISTER -> Permissions.DEREGISTER;
            case SET_STATUS -> Permissions.OPERATE;
        };
    }

    /**
     * Returns the quota account of a caller. Anyone can claim a caller's name, so each token has accounts of its own, and so
     * do the requests without a valid token.
     */
    public String quotaAccount(CallContext context, String caller) {
        // A name stands for one caller only within a namespace.
        String named = context.namespace()
                .filter(namespace -> !namespace.isDefault())
                .map(namespace -> namespace + "/" + caller)
                .orElse(caller);
        return access.mode() == AccessMode.OPEN ? named : access.holder(context.token()) + " " + named;
    }

    /** Ends the long polls whose tokens have been revoked. */
    public void endDeniedPolls() {
        polls.endDenied();
    }

    /** Checks a further permission that depends on data read during the request. */
    void check(Principal caller, Permission permission) {
        denials.counting(() -> permission.check(caller, closureFor(caller)));
    }

    /** Returns what the caller may see. */
    TokenVisibility visibility(Principal caller) {
        return new TokenVisibility(caller, closure.toRead(caller));
    }

    /** @throws io.tagbahn.model.InvalidArgument if the pattern is a short name that is unknown or ambiguous */
    public void checkResolves(TagPattern pattern) {
        resolveNames(latest -> latest.concepts().resolveBriefly(pattern));
    }

    /** Returns the patterns that a pattern stands for, or throws like {@link #checkResolves}. */
    public List<TagPattern> resolve(TagPattern pattern) {
        return closure.get().concepts().resolveBriefly(pattern);
    }

    /** Returns what the caller may see in a lookup, which includes the fallback unless the request turns it off. */
    Visibility lookupVisibility(Principal caller, CallContext context) {
        if (!context.fallback()) {
            return visibility(caller);
        }
        namespaces.checkCaughtUp();
        boolean confirmed = namespaces.isCurrent();
        List<Namespace> fallback = namespaces.fallback(caller.namespace());
        if (fallback.isEmpty()) {
            return visibility(caller);
        }
        List<Visibility> others = fallback.stream()
                .<Visibility>map(namespace -> visibility(caller.inFallback(namespace)))
                .toList();
        return confirmed ? Fallback.of(visibility(caller), others) : Fallback.unconfirmed(visibility(caller), others);
    }

    /** Returns the time of the clock used for deadlines. */
    public long nanoTime() {
        return ticker.getAsLong();
    }

    /** Returns the time of the clock used for token expiry. */
    long epochMillis() {
        return access.epochMillis();
    }
}
