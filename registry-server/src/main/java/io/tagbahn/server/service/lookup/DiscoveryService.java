// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.cache.ReadCache;
import io.tagbahn.server.cache.ReadMode;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.EntryPage;
import io.tagbahn.server.cluster.read.LookupResult;
import io.tagbahn.server.cluster.read.ReadGap;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.inference.Fallback;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.service.gateway.NamesCursor;
import io.tagbahn.server.service.gateway.PageBuilder;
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
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Looks up instances by service name or exact tag, and lists entries. Thread-safe; never blocks.
 *
 * <p>A single node answers from its local store on the calling thread. In a cluster the lookup goes to the owners of each
 * entry, unless the {@link ReadCache} has its result.
 */
public final class DiscoveryService {

    /** The minimum batch fetched from other nodes for a limited token, however small the page. */
    private static final int FILTERED_BATCH_MIN = 1_000;

    private final RequestGuard guard;
    private final LocalStore store;
    private final Supplier<Cluster> cluster;
    private final Supplier<ReadCache> cache;
    private final ServiceLimits limits;

    public DiscoveryService(
            RequestGuard guard,
            LocalStore store,
            Supplier<Cluster> cluster,
            Supplier<ReadCache> cache,
            ServiceLimits limits) {
        this.guard = guard;
        this.store = store;
        this.cluster = cluster;
        this.cache = cache;
        this.limits = limits;
    }

    /**
     * Returns the live instances of a service.
     *
     * @return fails with {@link NoPeersAvailable} or {@link InvalidServiceName}
     */
    public CompletionStage<DiscoverResult> discover(String serviceName, CallContext context) {
        return discover(serviceName, Where.NONE, context);
    }

    /**
     * Like {@link #discover(String, CallContext)}, for a caller that keeps only some instances.
     *
     * @param wanted a namespace without such an instance is left to its fallback; the caller still filters the result
     */
    public CompletionStage<DiscoverResult> discover(String serviceName, Where wanted, CallContext context) {
        return guard.read(context, Permissions.readName(serviceName), (deadlineNanos, caller) -> {
            Visibility visibility = guard.lookupVisibility(caller, context);
            String name = new ServiceName(serviceName).value();
            if (!isLocal(visibility)) {
                return find(List.of(name), Fallback.lacking(wanted), visibility, ReadMode.of(context), deadlineNanos)
                        .thenApply(found -> peers(name, found.peers().get(0), found.degradedReason(), found.gap()));
            }
            List<InstanceView> peers = new ArrayList<>(1);
            store.forEachInstance(StoreKeys.key(caller.namespace(), name), peers::add);
            return completed(peers(name, visibility.visible(name, peers), localReason(), Optional.empty()));
        });
    }

    private boolean isLocal(Visibility visibility) {
        return cluster.get().isAlone() && visibility.fallback().isEmpty();
    }

    private CompletionStage<LookupResult> find(
            List<String> entries,
            Predicate<LookupResult> isMiss,
            Visibility visibility,
            ReadMode mode,
            long deadlineNanos) {
        return Fallback.entries(
                visibility,
                isMiss,
                scope -> cache.get()
                        .find(scope.namespace(), entries, mode, deadlineNanos)
                        .thenApply(found -> scope.visible(entries, found)));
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

    /** The store of a single node is complete, but it may retain dead instances. */
    private DegradedReason localReason() {
        return store.isSelfPreserving() ? DegradedReason.EXPIRY_PAUSED : DegradedReason.NONE;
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

    /** Like {@link #tagDiscover(List, CallContext)}; see {@link #discover(String, Where, CallContext)} for the filter. */
    public CompletionStage<PeersByTag> tagDiscover(List<String> tags, Where wanted, CallContext context) {
        return lookUpTags(tags, Fallback.lacking(wanted), context);
    }

    /** Like {@link #tagDiscover(List, Where, CallContext)}, for a caller that keeps only the instances with all of the tags. */
    public CompletionStage<PeersByTag> tagDiscoverAll(List<String> tags, Where wanted, CallContext context) {
        return lookUpTags(tags, found -> !found.where(wanted).hasCommonInstance(), context);
    }

    private CompletionStage<PeersByTag> lookUpTags(
            List<String> tags, Predicate<LookupResult> isMiss, CallContext context) {
        return guard.read(context, Permissions.readTags("serviceTags", tags), (deadlineNanos, caller) -> {
            if (tags.isEmpty() || tags.size() > limits.tagsPerQueryMax()) {
                throw new InvalidArgument(
                        "serviceTags",
                        "must contain between 1 and " + limits.tagsPerQueryMax() + " tags, got " + tags.size());
            }
            Visibility visibility = guard.lookupVisibility(caller, context);
            return isLocal(visibility)
                    ? completed(lookUpLocally(tags, visibility))
                    : lookUpInCluster(tags, isMiss, visibility, ReadMode.of(context), deadlineNanos);
        });
    }

    private PeersByTag lookUpLocally(List<String> tags, Visibility visibility) {
        ResponseSize size = new ResponseSize(limits.answerBytesMax());
        Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
        for (int i = 0; i < tags.size(); i++) {
            String tag = tags.get(i);
            if (!found.containsKey(tag)) {
                List<InstanceView> peers = peers(visibility.namespace(), i, tag, size);
                String entry = visibility.isLimited() ? Tag.parse(tag).spelling() : tag;
                put(found, tag, visibility.visible(entry, peers), size);
            }
        }
        return checked(found, tags, size, localReason(), Optional.empty());
    }

    private CompletionStage<PeersByTag> lookUpInCluster(
            List<String> tags,
            Predicate<LookupResult> isMiss,
            Visibility visibility,
            ReadMode mode,
            long deadlineNanos) {
        List<String> entries = new ArrayList<>(tags.size());
        for (int i = 0; i < tags.size(); i++) {
            String tag = tags.get(i);
            // Stored entries are canonical, so a tag that equals one needs no parsing.
            entries.add(
                    isStored(visibility.namespace(), tag)
                            ? tag
                            : canonical(() -> "serviceTags[" + entries.size() + "]", tag));
        }
        return find(entries, isMiss, visibility, mode, deadlineNanos).thenApply(lookup -> {
            ResponseSize size = new ResponseSize(limits.answerBytesMax());
            Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
            for (int i = 0; i < tags.size(); i++) {
                String tag = tags.get(i);
                if (!found.containsKey(tag)) {
                    List<InstanceView> peers = lookup.peers().get(i);
                    for (InstanceView peer : peers) {
                        size.add(peer.encodedBytesMax());
                    }
                    put(found, tag, peers, size);
                }
            }
            return checked(found, tags, size, lookup.degradedReason(), lookup.gap());
        });
    }

    private boolean isStored(Namespace namespace, String tag) {
        return !StoreKeys.isQualified(tag) && store.hasEntry(StoreKeys.key(namespace, tag));
    }

    private static void put(
            Map<String, List<InstanceView>> found, String tag, List<InstanceView> peers, ResponseSize size) {
        if (!peers.isEmpty()) {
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

    private List<InstanceView> peers(Namespace namespace, int index, String tag, ResponseSize size) {
        List<InstanceView> peers = new ArrayList<>(1);
        Consumer<InstanceView> collector = peer -> {
            size.add(peer.encodedBytesMax());
            if (size.fits()) {
                peers.add(peer);
            }
        };
        // Fast path: stored entries are canonical, so a tag that equals one needs no parsing.
        if (StoreKeys.isQualified(tag) || !store.forEachInstance(StoreKeys.key(namespace, tag), collector)) {
            String entry = canonical(() -> "serviceTags[" + index + "]", tag);
            if (!entry.equals(tag)) {
                store.forEachInstance(StoreKeys.key(namespace, entry), collector);
            }
        }
        return peers;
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
                context, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
                    int limit = query.limit().orElse(limits.namesPerPageMax());
                    if (limit < 1 || limit > limits.namesPerPageMax()) {
                        throw new InvalidArgument(
                                "limit", "must be between 1 and " + limits.namesPerPageMax() + ", got " + limit);
                    }
                    if (query.prefix().length() > Tag.BYTES_MAX) {
                        throw new InvalidArgument("prefix", "must be at most " + Tag.BYTES_MAX + " bytes of UTF-8");
                    }
                    String prefix = StoreKeys.prefix(caller.namespace(), query.prefix());
                    Optional<String> after = StoreKeys.after(
                            caller.namespace(),
                            query.cursor()
                                    .filter(text -> !text.isEmpty())
                                    .map(text -> NamesCursor.parse(text).after()));
                    // Reserve space for the next cursor, which is one entry in base64.
                    PageBuilder page = new PageBuilder(
                            limit, limits.answerBytesMax() - 2 * Tag.BYTES_MAX, guard.visibility(caller)::lists);
                    if (cluster.get().isAlone() && caller.isUnlimited()) {
                        store.visitEntries(prefix, after, page);
                        return completed(page.build(false, localReason()));
                    }
                    int batch = caller.isUnlimited() ? limit : Math.max(limit, FILTERED_BATCH_MIN);
                    long untilNanos = caller.isUnlimited() || context.deadline().isPresent()
                            ? deadlineNanos
                            : guard.nanoTime() + RequestGuard.SCAN_DEADLINE_DEFAULT.toNanos();
                    return fillPage(page, after, DegradedReason.NONE, from -> {
                        guard.checkDeadline(untilNanos);
                        return cluster.get().list(prefix, from, batch, untilNanos);
                    });
                });
    }

    /** Reads past hidden entries, so that the page's cursor names an entry that the caller may see. */
    private static CompletionStage<NamesPage> fillPage(
            PageBuilder page,
            Optional<String> after,
            DegradedReason reasonSoFar,
            Function<Optional<String>, CompletionStage<EntryPage>> entries) {
        return entries.apply(after).thenCompose(found -> {
            List<String> read = found.entries();
            for (String entry : read) {
                if (!page.test(entry)) {
                    break;
                }
            }
            DegradedReason reason = reasonSoFar.worst(found.degradedReason());
            return found.more() && !read.isEmpty() && page.needsFirstEntry()
                    // On another thread, because a single node answers at once and would hold up its event loop.
                    ? completed(Optional.of(read.get(read.size() - 1)))
                            .thenComposeAsync(last -> fillPage(page, last, reason, entries), ForkJoinPool.commonPool())
                    : completed(page.build(found.more(), reason));
        });
    }

    private static <T> CompletionStage<T> completed(T value) {
        return CompletableFuture.completedFuture(value);
    }
}
