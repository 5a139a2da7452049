// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.HeartbeatResult;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.Member;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NodeStatus;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.Closure;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.access.Permission;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.cluster.Cluster;
import io.tagbahn.server.cluster.read.EntryPage;
import io.tagbahn.server.cluster.replica.LocalStore;
import io.tagbahn.server.cluster.write.WriteResult;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.RegisterCommand;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The front door of a node: every question and every change comes through here, whatever protocol it came by.
 *
 * <p>Nothing blocks. Reads are answered on the caller's thread, writes complete on the thread that owns the data. Stages
 * fail with a {@link RegistryException}: {@link NotReady} from all methods while the node isn't, and
 * {@link Overloaded} where the deadline of the call has passed; nothing is changed then.
 */
public final class RegistryService {

    /** Warnings in one answer; a list of tags that are all suspicious is told from its beginning. */
    static final int WARNINGS_MAX = 100;

    /** Tags of one registration that are looked at in the light of the ontologies. */
    static final int TAGS_LOOKED_AT_MAX = 1_000;

    static final int REASON_BYTES_MAX = 1024;

    /** What a text or a list takes besides its bytes, in any protocol. */
    static final int HEADER_BYTES = 8;

    /** Entries that a limited caller may not see, after which a page ends. */
    static final int HIDDEN_PER_PAGE_MAX = 10_000;

    /** Entries that other nodes are asked for at once for a limited caller, however short its page. */
    private static final int ENTRIES_SIFTED_MIN = 1_000;

    private static final int WITHHELD = -1;

    private final LocalStore replica;
    private final Supplier<Cluster> cluster;
    private final NodeInfo node;
    private final ServiceLimits limits;
    private final LongSupplier ticker;
    private final RequestGuard gate;
    private final AtomicLong operatorWords = new AtomicLong();

    /** @param access decides who may do what, for all services behind this door */
    public RegistryService(
            LocalStore replica,
            Supplier<Cluster> cluster,
            NodeInfo node,
            ServiceLimits limits,
            LongSupplier ticker,
            Access access) {
        this.replica = replica;
        this.cluster = cluster;
        this.node = node;
        this.limits = limits;
        this.ticker = ticker;
        this.gate = new RequestGuard(access, this::closure, node.id(), ticker);
    }

    /** Has it written down from now on what operators do. */
    public void audit(Audit newAudit) {
        gate.audit(newAudit);
    }

    public void phase(Phase newPhase) {
        gate.phase(newPhase);
    }

    // ------------------------------------------------------------ writes

    /**
     * Registers an instance under its name and tags.
     *
     * @return fails with {@link InvalidArgument}, {@link StaleGeneration}, {@link NotFound}
     */
    public CompletionStage<LeaseGrant> register(RegisterRequest request, CallContext context) {
        Permission demand = request.mode() == RegisterMode.REPLACE
                ? Permissions.register(request.instance(), request.tags())
                : Permissions.amend(request.instance(), request.tags());
        return gate.write(context, demand, (deadlineNanos, caller) -> {
            CompletionStage<WriteResult> done =
                    touching(caller, request.instance().id(), deadlineNanos, known -> {
                        known.filter(record -> request.mode() == RegisterMode.REMOVE)
                                .ifPresent(record -> gate.check(
                                        caller,
                                        Permissions.leave(record.instance(), record.entries(), request.tags())));
                        return cluster.get().coordinator().register(RegisterCommand.of(request), deadlineNanos);
                    });
            // Looked for while others are at work.
            List<TagWarning> warnings = warnings(request.tags());
            return done.thenApply(written -> new LeaseGrant(
                    request.instance().id(),
                    written.generation(),
                    written.lease(),
                    written.lease().dividedBy(3),
                    written.copiesMade(),
                    written.copiesWanted(),
                    warnings));
        });
    }

    private List<TagWarning> warnings(List<Tag> tags) {
        List<TagWarning> warnings = new ArrayList<>();
        int bytes = 0;
        Closure closure = cluster.get().meaning().closure();
        int looked = 0;
        Tag harmless = null;
        for (Tag tag : tags) {
            List<TagWarning> of = TagWarning.allOf(tag, harmless);
            harmless = of.isEmpty() ? tag : harmless;
            if (closure.hasAnythingToSay() && looked++ < TAGS_LOOKED_AT_MAX) {
                of = new ArrayList<>(of);
                of.addAll(closure.warnings(tag));
            }
            for (TagWarning warning : of) {
                bytes += Utf8.length(warning.tag()) + Utf8.length(warning.message()) + 2 * HEADER_BYTES;
                if (warnings.size() == WARNINGS_MAX || bytes > limits.answerBytesMax() / 2) {
                    return warnings;
                }
                warnings.add(warning);
            }
        }
        return warnings;
    }

    /** Renews leases. */
    public CompletionStage<HeartbeatResult> heartbeat(List<LeaseRef> leases, CallContext context) {
        return gate.write(context, Permissions.REGISTER, (deadlineNanos, caller) -> {
            if (leases.size() > limits.leasesPerHeartbeatMax()) {
                throw new InvalidArgument(
                        "leases",
                        leases.size() + " leases; at most " + limits.leasesPerHeartbeatMax()
                                + " in one call: send several");
            }
            return cluster.get().coordinator().heartbeat(leases, deadlineNanos);
        });
    }

    /**
     * Takes an instance out; done also where there is none.
     *
     * @return fails with {@link StaleGeneration}, {@link InvalidArgument}
     */
    public CompletionStage<Void> deregister(LeaseRef lease, CallContext context) {
        CompletionStage<Void> done = gate.write(
                context,
                Permissions.DEREGISTER,
                (deadlineNanos, caller) -> touching(caller, lease.instanceId(), deadlineNanos, known -> {
                    // Whoever may touch some instances only can't keep others from registering later.
                    boolean ahead = !caller.isUnlimited() && lease.generation() > gate.epochMillis();
                    return known.isEmpty() && (ahead || Permissions.isForeign(caller, lease.instanceId()))
                            ? CompletableFuture.completedFuture(null)
                            : cluster.get().coordinator().deregister(lease, deadlineNanos);
                }));
        // A service that takes its leave names the generation that it holds.
        return lease.generation() == 0 || gate.isOfOperator(context)
                ? gate.audited(
                        "deregister", Map.of("instance", lease.instanceId().value()), context, done)
                : done;
    }

    /** Goes on with a change where what is registered under the id, if anything, is within the caller's limits. */
    private <T> CompletionStage<T> touching(
            Principal caller,
            InstanceId id,
            long deadlineNanos,
            Function<Optional<Change.RecordCopy>, CompletionStage<T>> change) {
        if (caller.isUnlimited()) {
            return change.apply(Optional.empty());
        }
        return cluster.get().record(id, deadlineNanos).thenCompose(known -> {
            known.ifPresent(record -> gate.check(caller, Permissions.touch(record.instance(), record.entries())));
            return change.apply(known);
        });
    }

    private Closure closure() {
        return cluster.get().meaning().closure();
    }

    /**
     * Keeps an operator's word on an instance.
     *
     * @return fails with {@link NotFound}, {@link InvalidArgument}
     */
    public CompletionStage<Void> setStatus(
            InstanceId id, InstanceStatus status, Optional<String> reason, CallContext context) {
        CompletionStage<Void> done = gate.write(context, Permissions.OPERATE, (deadlineNanos, caller) -> {
                    String text = reason.orElse("");
                    if (text.length() > REASON_BYTES_MAX || Utf8.length(text) > REASON_BYTES_MAX) {
                        throw new InvalidArgument("reason", "longer than " + REASON_BYTES_MAX + " bytes of UTF-8");
                    }
                    if (text.chars().anyMatch(Character::isISOControl)) {
                        throw new InvalidArgument("reason", "holds a control character");
                    }
                    return touching(caller, id, deadlineNanos, known -> {
                        // A word outlives its instance, and nothing tells then whose that was.
                        if (known.isEmpty() && !caller.isUnlimited()) {
                            throw new NotFound("instance " + id + " is not registered");
                        }
                        return cluster.get().coordinator().setStatus(id, status, text, deadlineNanos);
                    });
                })
                .whenComplete((nothing, error) -> operatorWords.incrementAndGet());
        Map<String, String> what = new LinkedHashMap<>();
        what.put("instance", id.value());
        what.put("status", status.toString().toLowerCase(Locale.ROOT));
        reason.ifPresent(why -> what.put("reason", why));
        return gate.audited("setStatus", what, context, done);
    }

    /** How many words of operators came by this node: who holds a copy from before the last one reads again. */
    public long operatorWords() {
        return operatorWords.get();
    }

    // ------------------------------------------------------------ reads

    /**
     * The instances of a service that may be called.
     *
     * @return fails with {@link NoPeersAvailable}, {@link InvalidServiceName}
     */
    public CompletionStage<DiscoverResult> discover(String serviceName, CallContext context) {
        return gate.read(context, Permissions.readName(serviceName), deadlineNanos -> {
            String name = new ServiceName(serviceName).value();
            if (!cluster.get().isAlone()) {
                return cluster.get()
                        .find(List.of(name), deadlineNanos)
                        .thenApply(found -> peers(name, found.peers().get(0), found.degraded(), found.answered()));
            }
            List<InstanceView> peers = new ArrayList<>(1);
            replica.forEachPeer(name, peers::add);
            return answer(peers(name, peers, replica.isHolding(), true));
        });
    }

    private DiscoverResult peers(String name, List<InstanceView> peers, boolean degraded, boolean answered) {
        ResponseSize size = new ResponseSize(limits.answerBytesMax());
        for (InstanceView peer : peers) {
            size.add(peer.encodedBytesMax());
        }
        if (!size.fits()) {
            throw new Overloaded(
                    "the answer would be longer than " + limits.answerBytesMax()
                            + " bytes, which is the most that this node sends",
                    Signal.STOP,
                    Optional.empty());
        }
        if (peers.isEmpty()) {
            throw answered && !degraded ? new NoPeersAvailable("no live instance of " + name, name) : ownersSilent();
        }
        return new DiscoverResult(peers, degraded);
    }

    private static NotReady ownersSilent() {
        return new NotReady("no node that holds this could be reached", Optional.of(RequestGuard.NOT_READY_RETRY));
    }

    /**
     * The instances under each of the tags that may be called.
     *
     * @return fails with {@link NoPeersAvailable} where no tag has any, {@link InvalidArgument} where a tag is not one
     */
    public CompletionStage<PeersByTag> tagDiscover(List<String> tags, CallContext context) {
        return gate.read(context, Permissions.readTags("serviceTags", tags), deadlineNanos -> {
            if (tags.isEmpty() || tags.size() > limits.tagsPerQueryMax()) {
                throw new InvalidArgument(
                        "serviceTags",
                        tags.size() + " tags; 1.." + limits.tagsPerQueryMax() + " in one call are allowed");
            }
            return cluster.get().isAlone() ? answer(foundHere(tags)) : foundAnywhere(tags, deadlineNanos);
        });
    }

    private PeersByTag foundHere(List<String> tags) {
        ResponseSize size = new ResponseSize(limits.answerBytesMax());
        Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
        for (int i = 0; i < tags.size(); i++) {
            String tag = tags.get(i);
            if (!found.containsKey(tag)) {
                put(found, tag, peers(i, tag, size), size);
            }
        }
        return checked(found, tags, size, replica.isHolding(), true);
    }

    private CompletionStage<PeersByTag> foundAnywhere(List<String> tags, long deadlineNanos) {
        List<String> entries = new ArrayList<>(tags.size());
        for (int i = 0; i < tags.size(); i++) {
            String tag = tags.get(i);
            // Entries are canonical: a tag that is one needs no parsing.
            entries.add(replica.hasEntry(tag) ? tag : canonical(() -> "serviceTags[" + entries.size() + "]", tag));
        }
        return cluster.get().find(entries, deadlineNanos).thenApply(answer -> {
            ResponseSize size = new ResponseSize(limits.answerBytesMax());
            Map<String, List<InstanceView>> found = new LinkedHashMap<>(2 * tags.size());
            for (int i = 0; i < tags.size(); i++) {
                String tag = tags.get(i);
                if (!found.containsKey(tag)) {
                    List<InstanceView> peers = answer.peers().get(i);
                    for (InstanceView peer : peers) {
                        size.add(peer.encodedBytesMax());
                    }
                    put(found, tag, peers, size);
                }
            }
            return checked(found, tags, size, answer.degraded(), answer.answered());
        });
    }

    private static void put(
            Map<String, List<InstanceView>> found, String tag, List<InstanceView> peers, ResponseSize size) {
        if (!peers.isEmpty()) {
            size.add(Utf8.length(tag) + 2 * HEADER_BYTES);
            found.put(tag, peers);
        }
    }

    /** @param answered whether anything is known; if not, nothing found means nothing */
    private static PeersByTag checked(
            Map<String, List<InstanceView>> found,
            List<String> tags,
            ResponseSize size,
            boolean degraded,
            boolean answered) {
        if (!size.fits()) {
            throw new InvalidArgument(
                    "serviceTags",
                    "the answer would be longer than " + size.bytesMax()
                            + " bytes, which is the most that this node sends: ask for fewer tags in one call");
        }
        if (found.isEmpty()) {
            throw answered && !degraded
                    ? new NoPeersAvailable("no live instance under any of the tags", tags.get(0))
                    : ownersSilent();
        }
        return new PeersByTag(found, degraded);
    }

    private List<InstanceView> peers(int index, String tag, ResponseSize size) {
        List<InstanceView> peers = new ArrayList<>(1);
        Consumer<InstanceView> collector = peer -> {
            size.add(peer.encodedBytesMax());
            if (size.fits()) {
                peers.add(peer);
            }
        };
        // Entries are canonical: a tag that is one needs no parsing. This is the common case.
        if (!replica.forEachPeer(tag, collector)) {
            String entry = canonical(() -> "serviceTags[" + index + "]", tag);
            if (!entry.equals(tag)) {
                replica.forEachPeer(entry, collector);
            }
        }
        return peers;
    }

    private static String canonical(Supplier<String> field, String tag) {
        try {
            return Tag.parse(tag).spelling();
        } catch (InvalidArgument e) {
            throw e.at(field.get());
        }
    }

    /**
     * A page of entries, service names and tags alike, in the order of their UTF-8 bytes; to a limited caller those that
     * it may read, so that a page may have few or none and yet not be the last.
     */
    public CompletionStage<NamesPage> serviceNames(NamesQuery query, CallContext context) {
        return gate.admitted(context, Permissions.READ, RequestGuard.READ_DEADLINE_DEFAULT, (deadlineNanos, caller) -> {
            int limit = query.limit().orElse(limits.namesPerPageMax());
            if (limit < 1 || limit > limits.namesPerPageMax()) {
                throw new InvalidArgument("limit", limit + " is not within 1.." + limits.namesPerPageMax());
            }
            if (query.prefix().length() > Tag.BYTES_MAX) {
                throw new InvalidArgument("prefix", "longer than " + Tag.BYTES_MAX + " bytes of UTF-8");
            }
            Optional<String> after = query.cursor()
                    .filter(text -> !text.isEmpty())
                    .map(text -> NamesCursor.parse(text).after());
            // The cursor to the next page has to fit as well: it is as long as an entry, in base64.
            PageBuilder page = new PageBuilder(
                    limit, limits.answerBytesMax() - 2 * Tag.BYTES_MAX, entry -> gate.mayRead(caller, entry));
            if (cluster.get().isAlone()) {
                replica.visitEntries(query.prefix(), after, page);
                return answer(page.end(false, replica.isHolding()));
            }
            int batch = caller.isUnlimited() ? limit : Math.max(limit, ENTRIES_SIFTED_MIN);
            return filled(page, after, false, from -> cluster.get().list(query.prefix(), from, batch, deadlineNanos));
        });
    }

    /** Reads on past hidden entries, so that the cursor of the page names one that its reader may see. */
    private static CompletionStage<NamesPage> filled(
            PageBuilder page,
            Optional<String> after,
            boolean degradedSoFar,
            Function<Optional<String>, CompletionStage<EntryPage>> entries) {
        return entries.apply(after).thenCompose(found -> {
            List<String> read = found.entries();
            for (String entry : read) {
                if (!page.test(entry)) {
                    break;
                }
            }
            boolean degraded = degradedSoFar || found.degraded();
            return found.more() && !read.isEmpty() && page.awaitsItsFirst()
                    ? filled(page, Optional.of(read.get(read.size() - 1)), degraded, entries)
                    : answer(page.end(found.more(), degraded));
        });
    }

    /** All nodes that this one knows of. */
    public CompletionStage<List<Member>> members(CallContext context) {
        return gate.read(
                context,
                Permissions.ANY_TOKEN,
                deadlineNanos -> answer(cluster.get().view().members()));
    }

    /**
     * The ids of the nodes that own a tag, first owner first.
     *
     * @return fails with {@link InvalidArgument} where the tag is not one
     */
    public CompletionStage<List<String>> owners(String tag, CallContext context) {
        return gate.read(
                context,
                Permissions.ANY_TOKEN,
                deadlineNanos -> answer(cluster.get().view().owners(canonical(() -> "tag", tag))));
    }

    private static <T> CompletionStage<T> answer(T value) {
        return CompletableFuture.completedFuture(value);
    }

    /** What the node says of itself, at once and in every phase. */
    public NodeStatus status() {
        boolean up = gate.isOpen();
        return new NodeStatus(
                node.id(),
                node.version(),
                up && cluster.get().isReady(),
                node.replicas(),
                replica.entryCount(),
                replica.instanceCount(),
                up ? cluster.get().meaning().closure().version() : "none",
                Duration.ofNanos(ticker.getAsLong() - node.startedNanos()));
    }

    /** The same to others: counts are withheld, as -1, from callers that may not read. */
    public NodeStatus status(CallContext context) {
        NodeStatus status = status();
        boolean reads;
        try {
            reads = gate.caller(context).has(Scope.READ);
        } catch (Unauthorized | NotReady e) {
            reads = false; // a node says in every state and to everybody whether it is ready
        }
        return reads
                ? status
                : new NodeStatus(
                        status.id(),
                        status.version(),
                        status.ready(),
                        status.replicas(),
                        WITHHELD,
                        WITHHELD,
                        "",
                        status.uptime());
    }

    // ------------------------------------------------------------ who calls

    /** What the other services of this node have their calls go through. */
    RequestGuard gate() {
        return gate;
    }

    /**
     * Who makes a call, for those who write down who did what.
     *
     * @throws Unauthorized where its token is none that holds
     */
    public Principal caller(CallContext context) {
        return gate.caller(context);
    }

    /**
     * Sees to it that what a node shows of itself is for those who may read; in every phase.
     *
     * @throws Unauthorized where the caller may not
     */
    public void checkReads(CallContext context) {
        gate.caller(context, Permissions.READ);
    }

    /**
     * Sees to it that a caller may do anything at all, before memory is spent on his call.
     *
     * @throws Unauthorized where he may not
     */
    public void checkKnown(CallContext context) {
        gate.caller(context, Permissions.ANY_TOKEN);
    }

    /** Calls that were not allowed. */
    public Denials denials() {
        return gate.denials();
    }
}
