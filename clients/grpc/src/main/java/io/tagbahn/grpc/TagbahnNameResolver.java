// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.client.internal.calls.RankingListener;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegistryException;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pushes a target's addresses to a channel whenever the registry reports a change. While the registry is unavailable,
 * the last addresses stay in effect. While it lists no instance, calls fail.
 *
 * <p>A bad token gives {@code UNAUTHENTICATED}, a missing permission {@code PERMISSION_DENIED}, and a rejected query {@code INTERNAL}.
 * Addresses are shuffled by weight for each channel, and carry {@link TagbahnAttributes}. Instances with weight 0 are left out, so
 * that no policy calls them.
 *
 * <p>gRPC replaces the resolver of a channel that goes idle. The new one falls back on the instances that the old one knew.
 */
final class TagbahnNameResolver extends NameResolver {

    /** A borrowed registry client or semantic copy. */
    interface Loan extends AutoCloseable {
        InstanceWatch watch(CallTarget hosts, InstanceWatch.Listener listener);

        /** Returns what was borrowed. There is nothing to do if the application owns it. */
        @Override
        default void close() {}
    }

    /** The instances of the target, and the backups if it is a selection. */
    private record Listing(List<Instance> instances, Ranking ranking) {}

    /** Instances and their resolved addresses. */
    private record Resolution(List<Instance> instances, Addresses.Found found, List<Addresses.Found> backups) {}

    /** What each idle channel last knew, by the synchronization context that all its resolvers share, and then by target. */
    private static final Map<SynchronizationContext, Map<TagbahnTarget, Listing>> BEFORE_IDLE =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** How long a channel that was idle waits for a silent registry. */
    private static final long REGISTRY_WAIT_SECONDS = 1;

    /** How long it distrusts an empty list that may be incomplete. One default lease lets a restarted registry refill. */
    private static final long REFILL_SECONDS = 30;

    /** Delay before an unresolved host is looked up again. Matches the JVM's negative DNS cache. */
    private static final long RETRY_SECONDS = 10;

    /**
     * Replaces the addresses of instances that are gone. A connected {@code round_robin} balancer ignores errors and
     * empty lists, and drops a connection only if a list without its address arrives. This address is unresolved, so
     * connecting to it fails without any I/O.
     */
    private static final List<EquivalentAddressGroup> NOWHERE =
            List.of(new EquivalentAddressGroup(InetSocketAddress.createUnresolved("no-instance.invalid", 0)));

    private final TagbahnTarget target;
    private final Supplier<Loan> lender;
    private final SynchronizationContext context;
    private final Executor offload;
    private final ScheduledExecutorService timer;
    private final ServiceConfigParser parser;
    private final Addresses addresses;

    // Confined to the synchronization context.
    private @Nullable Loan loan;
    private @Nullable InstanceWatch watch;
    private @Nullable Listener2 listener;
    private @Nullable Listing listed;
    /** What the channel knew before it went idle, until the registry has responded. */
    private @Nullable Listing beforeIdle;

    private SynchronizationContext.@Nullable ScheduledHandle wakeTimer;
    private @Nullable Resolution taken;
    /** The addresses that the channel holds, and their service config. */
    private List<EquivalentAddressGroup> published = List.of();

    private @Nullable ConfigOrError publishedConfig;
    private SynchronizationContext.@Nullable ScheduledHandle retry;
    private long asked;
    private long answered;
    private boolean shutdown;

    TagbahnNameResolver(TagbahnTarget target, Supplier<Loan> lender, Args args, Addresses addresses) {
        this.target = target;
        this.lender = lender;
        this.context = args.getSynchronizationContext();
        this.offload = Objects.requireNonNullElse(args.getOffloadExecutor(), Runnable::run);
        this.timer = args.getScheduledExecutorService();
        this.parser = args.getServiceConfigParser();
        this.addresses = addresses;
    }

    @Override
    public String getServiceAuthority() {
        return target.authority();
    }

    @Override
    public void start(Listener2 newListener) {
        listener = newListener;
        beforeIdle = BEFORE_IDLE.getOrDefault(context, Map.of()).get(target);
        if (beforeIdle != null) {
            wakeTimer = context.schedule(this::fallBack, REGISTRY_WAIT_SECONDS, TimeUnit.SECONDS, timer);
        }
        borrowAndWatch();
    }

    private void borrowAndWatch() {
        Loan borrowed;
        try {
            borrowed = lender.get();
        } catch (RuntimeException e) {
            // Throwing would break the channel permanently. A reported error makes it refresh with backoff.
            publishResult(StatusOr.fromStatus(RegistryStatus.noClient(e, target)), null);
            return;
        }
        loan = borrowed;
        try {
            watch = borrowed.watch(target.hosts(), new Follower());
        } catch (RegistryException e) {
            publishResult(StatusOr.fromStatus(RegistryStatus.of(e, target)), null);
        }
    }

    private final class Follower implements InstanceWatch.Listener, RankingListener {
        private Ranking ranking = Ranking.NONE;

        @Override
        public void ranking(Ranking next) {
            ranking = next;
        }

        @Override
        public void changed(List<Instance> instances) {
            Listing listing = new Listing(instances, ranking);
            context.execute(() -> received(listing));
        }

        @Override
        public void failed(RegistryException why) {
            context.execute(() -> unresolved(why));
        }
    }

    private void received(Listing listing) {
        cancelWakeTimer();
        if (beforeIdle != null && listing.instances().isEmpty() && watch != null && watch.mayBeIncomplete()) {
            fallBack();
            wakeTimer = context.schedule(() -> resolve(listing), REFILL_SECONDS, TimeUnit.SECONDS, timer);
        } else {
            resolve(listing);
        }
        beforeIdle = null;
    }

    private void fallBack() {
        if (listed == null && beforeIdle != null) {
            resolve(beforeIdle);
        }
    }

    private void cancelWakeTimer() {
        if (wakeTimer != null) {
            wakeTimer.cancel();
        }
    }

    /**
     * Resolves host names again, or retries creating the client if there is none. Does not query the registry, because
     * the watch already delivers every change.
     */
    @Override
    public void refresh() {
        if (loan == null && listener != null && !shutdown) {
            borrowAndWatch();
            return;
        }
        Listing known = listed;
        // Skip if a lookup is running: with slow DNS and many failing connections, each would supersede the last.
        if (known != null && answered == asked) {
            resolve(known);
        }
    }

    private void resolve(Listing listing) {
        if (shutdown) {
            return;
        }
        listed = listing;
        List<Instance> instances = listing.instances();
        cancelRetry();
        long turn = ++asked;
        offload.execute(() -> {
            List<Instance> callable = listing.ranking().withoutBackups(instances).stream()
                    .filter(Instance::canTakeCalls)
                    .toList();
            Addresses.Found found = addresses.of(callable);
            List<Addresses.Found> backups = listing.ranking().filter(Instance::canTakeCalls).backups().stream()
                    .map(addresses::of)
                    .toList();
            ConfigOrError config = ServiceConfig.parsed(callable, parser);
            context.execute(() -> {
                if (turn == asked && !shutdown) {
                    answered = turn;
                    resolved(new Resolution(instances, found, backups), config);
                }
            });
        });
    }

    private void resolved(Resolution resolution, @Nullable ConfigOrError config) {
        if (!resolution.found().complete() || !resolution.backups().stream().allMatch(Addresses.Found::complete)) {
            // A channel that reaches the other instances never requests a refresh.
            retry = context.schedule(this::refresh, RETRY_SECONDS, TimeUnit.SECONDS, timer);
        }
        List<EquivalentAddressGroup> groups = resolution.found().groups();
        List<List<EquivalentAddressGroup>> backups = resolution.backups().stream()
                .map(Addresses.Found::groups)
                .filter(tier -> !tier.isEmpty())
                .toList();
        if (groups.isEmpty() && backups.isEmpty()) {
            noAddresses(resolution.instances());
        } else if (!resolution.equals(taken)) {
            // A balancer may respond to addresses with a refresh; repeating the same ones would cause a loop.
            taken = resolution;
            published = groups.isEmpty() ? NOWHERE : groups;
            publishedConfig = config;
            publishResult(
                    StatusOr.fromValue(published),
                    config,
                    Attributes.newBuilder()
                            .set(TagbahnAttributes.BACKUPS, backups)
                            .set(TagbahnAttributes.REFUSALS, refusals())
                            .build());
        }
    }

    private Refusals refusals() {
        if (watch == null || listed == null) {
            return Refusals.NONE;
        }
        Map<String, Instance> byId = new HashMap<>();
        listed.ranking()
                .backups()
                .forEach(tier -> tier.forEach(each -> byId.put(each.id().toString(), each)));
        listed.instances().forEach(each -> byId.put(each.id().toString(), each));
        return new Refusals(watch.refusedHosts(), byId);
    }

    /** Reports an error on every refresh, so that it replaces the error from connecting to {@link #NOWHERE}. */
    private void noAddresses(List<Instance> instances) {
        taken = null;
        Set<String> ids = instances.stream()
                .filter(Instance::canTakeCalls)
                .map(each -> each.id().toString())
                .collect(Collectors.toSet());
        // If only DNS fails, the channel may keep its connections.
        if (!published.stream()
                .allMatch(group -> ids.contains(group.getAttributes().get(TagbahnAttributes.INSTANCE_ID)))) {
            published = List.of();
            // The service config stays, because it may tell calls to wait or retry.
            publishResult(StatusOr.fromValue(NOWHERE), publishedConfig);
        }
        Status error;
        if (instances.isEmpty()) {
            error = RegistryStatus.noInstances(target);
        } else if (ids.isEmpty()) {
            error = RegistryStatus.noWeight(target);
        } else {
            error = RegistryStatus.unknownHosts(target);
        }
        publishResult(StatusOr.fromStatus(error), publishedConfig);
    }

    private void cancelRetry() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
    }

    private void unresolved(RegistryException why) {
        fallBack();
        if (listed == null) {
            publishResult(StatusOr.fromStatus(RegistryStatus.of(why, target)), null);
        }
    }

    private void publishResult(StatusOr<List<EquivalentAddressGroup>> groups, @Nullable ConfigOrError config) {
        publishResult(groups, config, Attributes.EMPTY);
    }

    private void publishResult(
            StatusOr<List<EquivalentAddressGroup>> groups, @Nullable ConfigOrError config, Attributes attributes) {
        Listener2 current = listener;
        if (shutdown || current == null) {
            return;
        }
        ResolutionResult.Builder result =
                ResolutionResult.newBuilder().setAddressesOrError(groups).setAttributes(attributes);
        if (config != null) {
            result.setServiceConfig(config);
        }
        Status status = current.onResult2(result.build());
        if (!status.isOk() && groups.hasValue()) {
            taken = null; // deliver them again on the next refresh
        }
    }

    @Override
    public void shutdown() {
        shutdown = true;
        beforeIdle = null;
        if (listed != null) {
            // An empty list would only fail the calls that could wait for the registry.
            BEFORE_IDLE.put(context, listed.instances().isEmpty() ? Map.of() : Map.of(target, listed));
        }
        cancelWakeTimer();
        cancelRetry();
        InstanceWatch running = watch;
        if (running != null) {
            running.close();
        }
        Loan borrowed = loan;
        if (borrowed != null) {
            loan = null;
            // Closing the client waits for its threads, and the synchronization context must not block.
            try {
                offload.execute(borrowed::close);
            } catch (RejectedExecutionException e) {
                borrowed.close();
            }
        }
    }
}
