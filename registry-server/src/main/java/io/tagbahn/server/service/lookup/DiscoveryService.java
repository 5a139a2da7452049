// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Signal;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.service.gateway.Lookups;
import io.tagbahn.server.service.gateway.RequestGuard;
import io.tagbahn.server.service.gateway.ServiceLimits;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Looks up instances by service name or exact tag, and lists entries. Thread-safe; never blocks.
 *
 * <p>A single node answers from its local store on the calling thread. In a cluster the lookup goes to the owners of each
 * entry, unless the read cache has its result.
 */
public final class DiscoveryService {

    private final RequestGuard guard;

    private final ServiceLimits limits;

    public DiscoveryService(RequestGuard guard, ServiceLimits limits) {
        this.guard = guard;
        this.limits = limits;
    }

    /** Returns how results may be wrong after a restart of all nodes, for an interface that cannot pass on their own marks. */
    public DegradedReason checkpointMark() {
        return guard.data().checkpointMark();
    }

    /**
     * Returns the live instances that have a name as their service name or as a tag.
     *
     * @return fails with {@link NoPeersAvailable} or {@link InvalidServiceName}
     */
    public CompletionStage<DiscoverResult> discover(String serviceName, CallContext context) {
        return guard.read(context, Permissions.readName(serviceName), (deadlineNanos, gateway) -> {
            Lookups lookups = gateway.lookups();
            String name = new ServiceName(serviceName).value();
            if (lookups.isLocal()) {
                List<InstanceView> peers = lookups.findLocally(name);
                return completed(peers(name, peers, lookups.localReason(List.of(peers)), Optional.empty()));
            }
            return lookups.find(List.of(name), LookupResult::isEmpty, deadlineNanos)
                    .thenApply(found -> peers(name, found.peers().get(0), found.degradedReason(), found.gap()));
        });
    }

    /**
     * Returns the live instances of a service. Instances of other services that have its name as a tag play no part, not even
     * in the choice of a fallback.
     *
     * @param spellings the service's name; several if the caller ignores letter case
     * @param wanted a namespace without such an instance is left to its fallback; the caller still filters the result
     * @return fails with {@link NoPeersAvailable} or {@link InvalidServiceName}
     */
    public CompletionStage<DiscoverResult> instancesOf(List<String> spellings, Where wanted, CallContext context) {
        Permission permission = Permissions.readName(spellings.get(0));
        for (int i = 1; i < spellings.size(); i++) {
            permission = permission.and(Permissions.readName(spellings.get(i)));
        }
        return guard.read(context, permission, (deadlineNanos, gateway) -> {
            Lookups lookups = gateway.lookups();
            List<String> names = new ArrayList<>(spellings.size());
            for (String spelling : spellings) {
                names.add(new ServiceName(spelling).value());
            }
            if (lookups.isLocal()) {
                List<InstanceView> peers = named(names, i -> lookups.findLocally(names.get(i)));
                return completed(peers(names.get(0), peers, lookups.localReason(List.of(peers)), Optional.empty()));
            }
            return lookups.find(
                            names,
                            found -> named(names, found.where(wanted).peers()::get)
                                    .isEmpty(),
                            deadlineNanos)
                    .thenApply(found ->
                            peers(names.get(0), named(names, found.peers()::get), found.degradedReason(), found.gap()));
        });
    }

    /** @param under returns the instances under the entry at an index of the names */
    private static List<InstanceView> named(List<String> names, IntFunction<List<InstanceView>> under) {
        List<InstanceView> named = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            for (InstanceView peer : under.apply(i)) {
                if (peer.instance().serviceName().value().equals(names.get(i))) {
                    named.add(peer);
                }
            }
        }
        return named;
    }

    private DiscoverResult peers(String name, List<InstanceView> peers, DegradedReason reason, Optional<ReadGap> gap) {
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
        if (peers.isEmpty()) {
            throw gap.isPresent() ? gap.get().error() : new NoPeersAvailable("no live instance of " + name, name);
        }
        return new DiscoverResult(peers, reason);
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
        return lookUpTags(
                tags,
                context,
                (lookups, deadlineNanos) -> lookups.isLocal()
                        ? completed(lookUpLocally(tags, lookups))
                        : lookUpInCluster(
                                tags,
                                lookups,
                                entries -> lookups.find(entries, Fallback.lacking(wanted), deadlineNanos)));
    }

    /** Like {@link #tagDiscover(List, Where, CallContext)}, for a caller that keeps only the instances with all of the tags. */
    public CompletionStage<PeersByTag> tagDiscoverAll(List<String> tags, Where wanted, CallContext context) {
        return lookUpTags(
                tags,
                context,
                (lookups, deadlineNanos) -> lookUpInCluster(
                        tags, lookups, entries -> lookups.findTogether(entries, wanted, deadlineNanos)));
    }

    private CompletionStage<PeersByTag> lookUpTags(
            List<String> tags, CallContext context, BiFunction<Lookups, Long, CompletionStage<PeersByTag>> lookup) {
        return guard.read(context, Permissions.readTags(tags), (deadlineNanos, gateway) -> {
            if (tags.isEmpty() || tags.size() > limits.tagsPerQueryMax()) {
                throw new InvalidArgument(
                        "serviceTags",
                        "must contain between 1 and " + limits.tagsPerQueryMax() + " tags, got " + tags.size());
            }
            return lookup.apply(gateway.lookups(), deadlineNanos);
        });
    }

    private PeersByTag lookUpLocally(List<String> tags, Lookups lookups) {
        ResponseSize size = new ResponseSize(limits.answerBytesMax());
        Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
        for (int i = 0; i < tags.size() && size.fits(); i++) {
            String tag = tags.get(i);
            if (!found.containsKey(tag)) {
                put(found, tag, peers(lookups, i, tag), size);
            }
        }
        return checked(found, tags, size, lookups.localReason(found.values()), Optional.empty());
    }

    private CompletionStage<PeersByTag> lookUpInCluster(
            List<String> tags, Lookups lookups, Function<List<String>, CompletionStage<LookupResult>> find) {
        List<String> entries = new ArrayList<>(tags.size());
        for (int i = 0; i < tags.size(); i++) {
            String tag = tags.get(i);
            // Stored entries are canonical, so a tag that equals one needs no parsing.
            entries.add(lookups.isStored(tag) ? tag : canonical(() -> "serviceTags[" + entries.size() + "]", tag));
        }
        return find.apply(entries).thenApply(lookup -> {
            ResponseSize size = new ResponseSize(limits.answerBytesMax());
            Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
            for (int i = 0; i < tags.size(); i++) {
                String tag = tags.get(i);
                if (!found.containsKey(tag)) {
                    put(found, tag, lookup.peers().get(i), size);
                }
            }
            return checked(found, tags, size, lookup.degradedReason(), lookup.gap());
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

    /** @param gap if present, an empty result proves nothing */
    private static PeersByTag checked(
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
        if (found.isEmpty()) {
            throw gap.isPresent()
                    ? gap.get().error()
                    : new NoPeersAvailable("no live instance under any of the tags", tags.get(0));
        }
        return new PeersByTag(found, reason);
    }

    private static List<InstanceView> peers(Lookups lookups, int index, String tag) {
        // Fast path: stored entries are canonical, so a tag that equals one needs no parsing.
        List<InstanceView> peers = lookups.findLocally(tag);
        if (!peers.isEmpty()) {
            return peers;
        }
        String entry = canonical(() -> "serviceTags[" + index + "]", tag);
        return entry.equals(tag) ? peers : lookups.findLocally(entry);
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
        return guard.admitted(
                context, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, gateway) -> {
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
                    return gateway.lookups().entries(query.prefix(), query.cursor(), limit, bytesMax, deadlineNanos);
                });
    }

    private static <T> CompletionStage<T> completed(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
