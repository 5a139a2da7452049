// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Selector;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.limits.ServiceLimits;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.service.gateway.Gateway;
import io.tagbahn.server.service.gateway.Lookups;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Looks up instances by service name or exact tag, and lists entries. Thread-safe; never blocks.
 *
 * <p>A single node answers from its local store on the calling thread. In a cluster the lookup goes to the owners of each
 * entry, unless the read cache has its result.
 */
public final class DiscoveryService {

    private final RequestGuard guard;

    private final ServiceLimits limits;

    private final IsolationMarking marking;

    public DiscoveryService(RequestGuard guard, ServiceLimits limits) {
        this(guard, limits, IsolationMarking.MARKED);
    }

    private DiscoveryService(RequestGuard guard, ServiceLimits limits, IsolationMarking marking) {
        this.guard = guard;
        this.limits = limits;
        this.marking = marking;
    }

    /** Returns a view in which the results of lookups are marked in this way. */
    public DiscoveryService with(IsolationMarking newMarking) {
        return new DiscoveryService(guard, limits, newMarking);
    }

    /** Returns true while nodes are cut off, so that results may lack their registrations. */
    public boolean isIsolated() {
        return guard.data().isIsolated();
    }

    /**
     * Returns the live instances that have a name as their service name or as a tag.
     *
     * @return fails with {@link NoPeersAvailable} or {@link InvalidServiceName}
     */
    public CompletionStage<DiscoverResult> discover(String serviceName, CallContext context) {
        return guard.read(context, Permissions.readName(serviceName), (deadlineNanos, gateway) -> {
            String name = new ServiceName(serviceName).value();
            return gateway.lookUp(
                    new RecordedQuery.Entries(List.of(name), Where.NONE),
                    lookups -> discover(name, lookups, deadlineNanos),
                    DiscoveryService::instances);
        });
    }

    private CompletionStage<DiscoverResult> discover(String name, Lookups lookups, long deadlineNanos) {
        if (lookups.isLocal()) {
            List<InstanceView> peers = lookups.findLocally(name);
            return completed(toDiscoverResult(name, peers, lookups.localReason(List.of(peers)), Optional.empty()));
        }
        return lookups.with(marking)
                .find(List.of(name), LookupResult::isEmpty, deadlineNanos)
                .thenApply(found -> toDiscoverResult(name, found.peers().get(0), found.degradedReason(), found.gap()));
    }

    private static Stream<Instance> instances(DiscoverResult found) {
        return found.peers().stream().map(InstanceView::instance);
    }

    /**
     * Returns the live instances of a service. Instances of other services that have its name as a tag play no part, not even
     * in the choice of a fallback.
     *
     * @param wanted if no instance in a namespace meets these conditions, the lookup continues in its fallback. The
     *     caller must still filter the result.
     * @return fails with {@link NoPeersAvailable} or {@link InvalidServiceName}
     */
    public CompletionStage<DiscoverResult> instancesOf(String service, Where wanted, CallContext context) {
        return instancesOf(new RecordedQuery.Service(service, false, selector(wanted)), List.of(service), context);
    }

    /**
     * Like {@link #instancesOf}, for a caller that ignores letter case.
     *
     * @param spellings those in which the name may be registered
     */
    public CompletionStage<DiscoverResult> instancesInAnyCase(
            String folded, List<String> spellings, CallContext context) {
        return instancesOf(new RecordedQuery.Service(folded, true, Selector.NONE), spellings, context);
    }

    private static Selector selector(Where wanted) {
        return wanted.conditions().isEmpty() ? Selector.NONE : new Selector(wanted, List.of());
    }

    private CompletionStage<DiscoverResult> instancesOf(
            RecordedQuery recorded, List<String> spellings, CallContext context) {
        Permission permission = Permissions.readName(spellings.get(0));
        for (int i = 1; i < spellings.size(); i++) {
            permission = permission.and(Permissions.readName(spellings.get(i)));
        }
        return guard.read(context, permission, (deadlineNanos, gateway) -> {
            List<String> names = new ArrayList<>(spellings.size());
            for (String spelling : spellings) {
                names.add(new ServiceName(spelling).value());
            }
            return gateway.lookUp(
                    recorded,
                    lookups -> instancesOf(names, recorded.selector().where(), lookups, deadlineNanos),
                    DiscoveryService::instances);
        });
    }

    private CompletionStage<DiscoverResult> instancesOf(
            List<String> names, Where wanted, Lookups lookups, long deadlineNanos) {
        if (lookups.isLocal()) {
            List<InstanceView> peers = selectByService(names, i -> lookups.findLocally(names.get(i)));
            return completed(
                    toDiscoverResult(names.get(0), peers, lookups.localReason(List.of(peers)), Optional.empty()));
        }
        return lookups.with(marking)
                .find(
                        names,
                        found -> selectByService(names, found.where(wanted).peers()::get)
                                .isEmpty(),
                        deadlineNanos)
                .thenApply(found -> toDiscoverResult(
                        names.get(0), selectByService(names, found.peers()::get), found.degradedReason(), found.gap()));
    }

    /**
     * Returns the instances whose service has one of the names, without those that only have it as a tag.
     *
     * @param instancesAt returns the instances under the entry at an index of the names
     */
    private static List<InstanceView> selectByService(List<String> names, IntFunction<List<InstanceView>> instancesAt) {
        List<InstanceView> named = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            for (InstanceView peer : instancesAt.apply(i)) {
                if (peer.instance().serviceName().value().equals(names.get(i))) {
                    named.add(peer);
                }
            }
        }
        return named;
    }

    private DiscoverResult toDiscoverResult(
            String name, List<InstanceView> peers, DegradedReason reason, Optional<ReadGap> gap) {
        ResponseSize size = new ResponseSize(limits.answerBytesMax());
        for (InstanceView peer : peers) {
            size.add(peer.encodedBytesMax());
        }
        if (!size.fits()) {
            throw new Overloaded(
                    "response would exceed this node's limit of " + limits.answerBytesMax() + " bytes",
                    Signal.STOP,
                    Optional.empty());
        }
        if (peers.isEmpty() && !isServedEmpty(gap)) {
            throw gap.isPresent() ? gap.get().error() : new NoPeersAvailable("no live instance of " + name, name);
        }
        return new DiscoverResult(peers, reason);
    }

    /** Isolation can last. After an error, a client would keep its last instance for as long, and a selector would not try its next provider. */
    private static boolean isServedEmpty(Optional<ReadGap> gap) {
        return gap.equals(Optional.of(ReadGap.ISOLATED));
    }

    /**
     * Returns the live instances of each tag.
     *
     * @return fails with {@link NoPeersAvailable} if no tag has any, or with {@link InvalidArgument} if a tag is
     *     malformed
     */
    public CompletionStage<PeersByTag> tagDiscover(List<String> tags, CallContext context) {
        return tagDiscover(tags, Where.NONE, context);
    }

    /** Like {@link #tagDiscover(List, CallContext)}; see {@link #instancesOf} for the filter. */
    public CompletionStage<PeersByTag> tagDiscover(List<String> tags, Where wanted, CallContext context) {
        return lookUpTags(tags, context, (deadlineNanos, gateway) -> {
            List<String> entries = entries(tags, gateway);
            return gateway.lookUp(
                    RecordedQuery.of(entries, wanted),
                    lookups -> lookups.isLocal()
                            ? completed(lookUpLocally(tags, entries, lookups))
                            : byTag(tags, lookups.with(marking).find(entries, Fallback.lacking(wanted), deadlineNanos)),
                    found -> found.peers().values().stream()
                            .flatMap(List::stream)
                            .map(InstanceView::instance));
        });
    }

    /**
     * Like {@link #tagDiscover(List, Where, CallContext)}, for a caller that keeps only the service's instances with all of the tags.
     *
     * @param wanted includes the condition on the service
     */
    public CompletionStage<PeersByTag> tagDiscoverAll(
            String service, List<String> tags, Where wanted, CallContext context) {
        return lookUpTags(tags, context, (deadlineNanos, gateway) -> {
            List<String> entries = entries(tags, gateway);
            Map<String, String> others = new HashMap<>(wanted.conditions());
            others.remove("service");
            Selector selector = new Selector(
                    new Where(others),
                    entries.stream().limit(Where.CONDITIONS_MAX).map(Tag::parse).toList());
            return gateway.lookUp(
                    new RecordedQuery.Service(service, false, selector),
                    lookups -> byTag(tags, lookups.with(marking).findTogether(entries, wanted, deadlineNanos)),
                    found -> withAll(tags, found).filter(wanted::accepts));
        });
    }

    private static Stream<Instance> withAll(List<String> tags, PeersByTag found) {
        Map<InstanceId, Integer> counts = new HashMap<>();
        return tags.stream()
                .flatMap(tag -> found.peers().getOrDefault(tag, List.of()).stream())
                .map(InstanceView::instance)
                .filter(instance -> counts.merge(instance.id(), 1, Integer::sum) == tags.size());
    }

    private CompletionStage<PeersByTag> lookUpTags(
            List<String> tags, CallContext context, RequestGuard.GatewayCall<PeersByTag> lookup) {
        return guard.read(context, Permissions.readTags(tags), (deadlineNanos, gateway) -> {
            if (tags.isEmpty() || tags.size() > limits.tagsPerQueryMax()) {
                throw new InvalidArgument(
                        "serviceTags",
                        "must contain between 1 and " + limits.tagsPerQueryMax() + " tags, got " + tags.size());
            }
            return lookup.start(deadlineNanos, gateway);
        });
    }

    private PeersByTag lookUpLocally(List<String> tags, List<String> entries, Lookups lookups) {
        ResponseSize size = new ResponseSize(limits.answerBytesMax());
        Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
        for (int i = 0; i < tags.size() && size.fits(); i++) {
            String tag = tags.get(i);
            if (!found.containsKey(tag)) {
                put(found, tag, lookups.findLocally(entries.get(i)), size);
            }
        }
        return toPeersByTag(found, tags, size, lookups.localReason(found.values()), Optional.empty());
    }

    private static List<String> entries(List<String> tags, Gateway gateway) {
        if (tags.size() == 1 && gateway.isStored(tags.get(0))) {
            return List.of(tags.get(0)); // the usual case, in a form that the recorded query need not copy
        }
        List<String> entries = new ArrayList<>(tags.size());
        for (int i = 0; i < tags.size(); i++) {
            String tag = tags.get(i);
            // Stored entries are canonical, so a tag that equals one needs no parsing.
            entries.add(gateway.isStored(tag) ? tag : canonical(() -> "serviceTags[" + entries.size() + "]", tag));
        }
        return Collections.unmodifiableList(entries);
    }

    private CompletionStage<PeersByTag> byTag(List<String> tags, CompletionStage<LookupResult> result) {
        return result.thenApply(lookup -> {
            ResponseSize size = new ResponseSize(limits.answerBytesMax());
            Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
            for (int i = 0; i < tags.size(); i++) {
                String tag = tags.get(i);
                if (!found.containsKey(tag)) {
                    put(found, tag, lookup.peers().get(i), size);
                }
            }
            return toPeersByTag(found, tags, size, lookup.degradedReason(), lookup.gap());
        });
    }

    private static void put(
            Map<String, List<InstanceView>> found, String tag, List<InstanceView> peers, ResponseSize size) {
        if (!peers.isEmpty()) {
            for (InstanceView peer : peers) {
                size.add(peer.encodedBytesMax());
            }
            size.add(Utf8.length(tag) + 2 * ServiceLimits.HEADER_BYTES);
            found.put(tag, peers);
        }
    }

    /**
     * Builds the response, or throws if it would be too large or empty.
     *
     * @param gap if present, data may be missing, so an empty result fails with the gap's error
     */
    private static PeersByTag toPeersByTag(
            Map<String, List<InstanceView>> found,
            List<String> tags,
            ResponseSize size,
            DegradedReason reason,
            Optional<ReadGap> gap) {
        if (!size.fits()) {
            throw new InvalidArgument(
                    "serviceTags",
                    "response would exceed this node's limit of " + size.bytesMax()
                            + " bytes; request fewer tags per call");
        }
        if (found.isEmpty() && !isServedEmpty(gap)) {
            throw gap.isPresent()
                    ? gap.get().error()
                    : new NoPeersAvailable("no live instance under any of the tags", tags.get(0));
        }
        return new PeersByTag(found, reason);
    }

    public static String canonical(Supplier<String> field, String tag) {
        try {
            return Tag.parse(tag).spelling();
        } catch (InvalidArgument e) {
            throw e.at(field.get());
        }
    }

    /**
     * Returns a page of entries (service names and tags) in UTF-8 byte order. A limited token gets only the entries
     * that it may read, so a page may be short without being the last.
     */
    public CompletionStage<NamesPage> serviceNames(NamesQuery query, CallContext context) {
        return guard.admit(context, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
            int limit = query.limit().orElse(limits.namesPerPageMax());
            if (limit < 1 || limit > limits.namesPerPageMax()) {
                throw new InvalidArgument(
                        "limit", "must be between 1 and " + limits.namesPerPageMax() + ", got " + limit);
            }
            if (query.prefix().length() > Tag.BYTES_MAX) {
                throw new InvalidArgument("prefix", "must be at most " + Tag.BYTES_MAX + " bytes of UTF-8");
            }
            // Reserve space for the next cursor, which is one entry in base64.
            int bytesMax = limits.answerBytesMax() - 2 * Tag.BYTES_MAX;
            return gateway.lookUp(
                    RecordedQuery.Everything.INSTANCES,
                    lookups -> lookups.entries(query.prefix(), query.cursor(), limit, bytesMax, deadlineNanos),
                    page -> Stream.empty());
        });
    }

    private static <T> CompletionStage<T> completed(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
