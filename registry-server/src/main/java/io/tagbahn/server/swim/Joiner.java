// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.Backoff;
import io.tagbahn.model.HostPort;
import io.tagbahn.server.protocol.Refusal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the cluster at startup: contacts seeds and remembered members in turn until a joined member responds.
 *
 * <p>A response from a node that is itself joining is not enough. Two nodes that restart together would take each other
 * for the cluster and serve empty results. Joining nodes form a cluster only if no other address is left to try or
 * {@link JoinConfig#amongJoinersAfter} has passed, as when the whole cluster starts at once.
 *
 * <p>A seed that answers but refuses this node may have a cluster, so a new node forms none, alone or with other joining nodes, until
 * that seed accepts it or has been silent for {@link JoinConfig#aloneAfter}. If the refusing seeds are
 * known to be new themselves, a majority of the seeds goes on without them. A node that has been in a cluster is never held back.
 */
final class Joiner {

    private static final Logger log = LoggerFactory.getLogger(Joiner.class);

    private record Received(Refusal refusal, long atNanos) {}

    private final JoinConfig config;
    private final LocalMember self;
    private final Contacts contacts;
    private final List<String> seeds;
    private final List<HostPort> remembered;
    private final boolean isNew;
    private final Outbox outbox;
    private final PendingWork pending;
    private final RandomGenerator random;
    private final Set<HostPort> tried = new HashSet<>();

    /** The latest refusal of each seed or gossip address, if this node is new. */
    private final Map<String, Received> refusals = new TreeMap<>();

    private long refusedSinceNanos;

    /** True until a new node has had the chance to learn that a seed refuses it. */
    private boolean awaitsSeeds;

    private List<HostPort> candidates = new ArrayList<>();
    private int at;
    private boolean metJoiner;
    private long amongJoinersAtNanos = Long.MAX_VALUE;
    private long aloneAtNanos = Long.MAX_VALUE;
    private long nextNanos = Long.MAX_VALUE;
    private int attempts;

    Joiner(
            JoinConfig config,
            LocalMember self,
            Contacts contacts,
            boolean isNew,
            Outbox outbox,
            PendingWork pending,
            RandomGenerator random) {
        this.config = config;
        this.self = self;
        this.contacts = contacts;
        this.seeds = contacts.seeds();
        this.remembered = contacts.remembered();
        this.isNew = isNew;
        this.outbox = outbox;
        this.pending = pending;
        this.random = random;
    }

    void begin(long nowNanos) {
        awaitsSeeds = isNew && !seeds.isEmpty();
        setDeadlines(nowNanos);
        nextNanos = nowNanos + config.retryMin().toNanos();
        if (!seeds.isEmpty()) {
            outbox.add(new Effect.ResolveSeeds(seeds));
        }
        candidates(List.of());
        if (!candidates.isEmpty()) {
            nextNanos = nowNanos;
        } else if (seeds.isEmpty()) {
            startAlone();
        }
    }

    private void setDeadlines(long nowNanos) {
        amongJoinersAtNanos = nowNanos + config.amongJoinersAfter().toNanos();
        aloneAtNanos = nowNanos + config.aloneAfter().toNanos();
    }

    void seedsResolved(Map<String, HostPort> addresses, long nowNanos) {
        if (!self.joining()) {
            return;
        }
        if (awaitsSeeds) {
            // The lookup may have been slow, and the seeds have yet to be tried.
            amongJoinersAtNanos = nowNanos + config.amongJoinersAfter().toNanos();
        }
        awaitsSeeds = false;
        if (refusals.keySet().removeAll(addresses.keySet())) {
            // The deadlines may have passed, and the seed's gossip address has yet to be tried.
            setDeadlines(nowNanos);
        }
        boolean first = candidates.isEmpty();
        candidates(addresses.values());
        if (candidates.isEmpty() && addresses.keySet().containsAll(seeds)) {
            startAlone(); // Every seed is this node itself. A silent seed might already have a cluster.
        } else if (first && !candidates.isEmpty()) {
            nextNanos = nowNanos;
        }
    }

    private void candidates(Collection<HostPort> addresses) {
        Set<HostPort> all = new LinkedHashSet<>(addresses);
        all.addAll(remembered);
        all.remove(self.node().gossip());
        candidates = new ArrayList<>(all);
        Collections.shuffle(candidates, random);
    }

    /** Records that a node responded or pushed its state. */
    void onContact(HostPort address, boolean joining) {
        if (!self.joining()) {
            return;
        }
        if (!joining) {
            finishJoin();
            return;
        }
        metJoiner = true;
        refusals.remove(address.toString());
        tryNext(address);
    }

    void refusedBy(Refusal refusal, long nowNanos) {
        if (!isNew || !self.joining()) {
            return;
        }
        if (refusals.isEmpty()) {
            refusedSinceNanos = nowNanos;
        }
        refusals.put(refusal.address(), new Received(refusal, nowNanos));
    }

    private boolean mayFormCluster() {
        return refusals.isEmpty()
                || (contacts.hasSeedMajority()
                        && refusals.values().stream()
                                .allMatch(received -> received.refusal().fromNewNode()));
    }

    /** Returns a lasting refusal that shows this node to be at fault, rather than the node that refuses. */
    private Optional<Refusal> findOwnMistake(long nowNanos) {
        List<Refusal> lasting = refusals.values().stream()
                .map(Received::refusal)
                .filter(refusal -> nowNanos - refusedSinceNanos >= patienceNanos(refusal.kind()))
                .toList();
        return lasting.stream()
                .filter(refusal -> 2 * lasting.size() >= seeds.size()
                        || (refusal.kind() == Refusal.Kind.SETTINGS && !refusal.fromNewNode()))
                .findFirst();
    }

    private long patienceNanos(Refusal.Kind kind) {
        return switch (kind) {
            case UNAVAILABLE -> Long.MAX_VALUE;
            case CREDENTIALS -> 2 * config.aloneAfter().toNanos(); // time to replace the files
            case UNCONFIRMED -> 2 * config.aloneAfter().toNanos(); // time to forget a seed that has exited
            case SETTINGS -> config.amongJoinersAfter().toNanos(); // time for another seed to accept this node
        };
    }

    /** Records that an address refused the connection or has another cluster. One that times out is retried instead. */
    void onUnavailable(HostPort address) {
        if (self.joining()) {
            tryNext(address);
        }
    }

    private void tryNext(HostPort from) {
        tried.add(from);
        Optional<HostPort> next =
                candidates.stream().filter(each -> !tried.contains(each)).findFirst();
        if (next.isPresent()) {
            pending.exchange(next.get());
        } else if (metJoiner && !awaitsSeeds && mayFormCluster()) {
            finishJoin();
        }
    }

    private void finishJoin() {
        self.enter(LocalMember.Phase.MEMBER);
        outbox.add(new Effect.Joined(false));
    }

    void tick(long nowNanos) {
        if (!self.joining() || nowNanos < nextNanos()) {
            return;
        }
        refusals.values()
                .removeIf(received ->
                        nowNanos - received.atNanos() >= config.aloneAfter().toNanos());
        // A node that has reached this one from its side has no other cluster.
        candidates.stream().filter(contacts::isLive).forEach(member -> refusals.remove(member.toString()));
        boolean mayFormCluster = mayFormCluster();
        if (mayFormCluster && metJoiner && nowNanos >= amongJoinersAtNanos) {
            finishJoin();
            return;
        }
        if (mayFormCluster && nowNanos >= aloneAtNanos) {
            log.warn(
                    "member {} found no other member within {} s; starting alone",
                    self.id(),
                    config.aloneAfter().toMillis() / 1000.0);
            startAlone();
            return;
        }
        findOwnMistake(nowNanos).ifPresent(refusal -> outbox.add(new Effect.JoinFailed(refusal.reason())));
        for (int i = 0; i < Math.min(2, candidates.size()); i++) {
            pending.exchange(candidates.get(at++ % candidates.size()));
        }
        if (!seeds.isEmpty()) {
            outbox.add(new Effect.ResolveSeeds(seeds));
        }
        // Jitter keeps nodes that start together from retrying together.
        Backoff backoff = new Backoff(config.retryMin(), config.retryMax());
        nextNanos = nowNanos + backoff.pauseAtLeastHalf(attempts++, random).toNanos();
    }

    private void startAlone() {
        self.enter(LocalMember.Phase.MEMBER);
        outbox.add(new Effect.Joined(true));
    }

    long nextNanos() {
        if (!self.joining()) {
            return Long.MAX_VALUE;
        }
        if (!mayFormCluster()) {
            return nextNanos;
        }
        return Math.min(nextNanos, metJoiner ? amongJoinersAtNanos : aloneAtNanos);
    }
}
