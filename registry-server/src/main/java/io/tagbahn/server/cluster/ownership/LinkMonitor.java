// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.ownership;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.cluster.replica.PeerConnections;
import io.tagbahn.server.cluster.view.ClusterMember;
import io.tagbahn.server.cluster.view.LinkReport;
import io.tagbahn.server.cluster.view.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Withdraws this node from service while it cannot exchange writes with the others, as behind a firewall. The failure detector
 * misses such faults, because any path keeps a member alive, whereas a write needs a TCP connection from its sender.
 *
 * <p>After a call has failed, the monitor pings all members, and gossips those that run but stay silent in a {@link LinkReport}.
 * Of the two ends of a broken link, the one with more broken links in that direction withdraws. In a tie the receiver does,
 * unless the link is broken in both directions, which is a partition. Each node decides only about itself.
 *
 * <p>It runs on the scheduler, and counts rounds instead of time, so that this node's own pauses count against nobody.
 */
public final class LinkMonitor {

    private static final Duration ROUND = Duration.ofSeconds(1);

    /** A member may be silent for this many peer timeouts, and for at least as many rounds, because it may only be busy. */
    private static final int PATIENCE = 5;

    /** The rounds for which a fault must last, so that reports that were sent together have all arrived. */
    private static final int CONFIRMATIONS = 3;

    private static final Logger log = LoggerFactory.getLogger(LinkMonitor.class);

    /** The connections between this node and another member. */
    private final class Link {
        private ClusterMember member;

        /** The pings since the member's last response, without those at which the member itself may have been down. */
        private long unanswered;

        private boolean showsLife;

        Link(ClusterMember member) {
            this.member = member;
        }

        /** A suspect that keeps refuting is running too. */
        void update(ClusterMember latest) {
            if (latest.isWithdrawn() && !member.isWithdrawn()) {
                log.warn(
                        "node {} at {} has withdrawn, because it cannot exchange writes over TCP",
                        latest.id(),
                        latest.peerAddress());
            }
            showsLife = latest.state() == MemberState.ALIVE || latest.incarnation() > member.incarnation();
            member = latest;
        }

        LinkReport report() {
            return member.links().orElse(LinkReport.HEALTHY);
        }

        boolean isBrokenOutbound() {
            return unanswered > patienceRounds;
        }

        boolean isBrokenInbound() {
            return report().names(self);
        }

        boolean needsCheck() {
            return showsLife
                    && (unanswered > 0
                            || !report().equals(LinkReport.HEALTHY)
                            || connections.to(member).isFailing());
        }

        void ping() {
            if (showsLife && unanswered++ == patienceRounds) {
                log.warn(
                        "node {} is running, but does not answer this node over TCP at {}; check the firewalls between them",
                        member.id(),
                        member.peerAddress());
            }
            connections
                    .to(member)
                    .hello(context.deadlineAfter(ROUND.multipliedBy(patienceRounds)))
                    .whenComplete((status, error) -> {
                        Throwable cause = error == null ? null : Futures.cause(error);
                        if (!(cause instanceof Unreachable || cause instanceof OutcomeUnknown)) {
                            context.timer().execute(() -> unanswered = 0);
                        }
                    });
        }
    }

    private final String self;
    private final ClusterContext context;
    private final Membership membership;
    private final PeerConnections<?> connections;
    private final long patienceRounds;
    private final Map<String, Link> links = new TreeMap<>();

    private LinkReport announced = LinkReport.HEALTHY;
    private long inboundFaultRounds;
    private long outboundFaultRounds;
    private long uncalledRounds;

    public LinkMonitor(ClusterContext context, Membership membership, PeerConnections<?> connections) {
        this.self = context.view().self();
        this.context = context;
        this.membership = membership;
        this.connections = connections;
        this.patienceRounds = Math.max(
                PATIENCE, context.config().peerTimeout().multipliedBy(PATIENCE).dividedBy(ROUND));
    }

    public void start() {
        context.repeat(ROUND, ROUND, () -> ownMember().ifPresent(this::runRound));
    }

    /** Returns empty if the member list is static, and so carries no reports. */
    private Optional<ClusterMember> ownMember() {
        return Optional.ofNullable(context.view().reachable().get(self))
                .filter(member -> member.links().isPresent());
    }

    /**
     * Returns true once another node has reached this one. Beside an earlier release, a withdrawn node completes its join too,
     * because it stays on the ring, where it would hold up all other joins. Any thread may call.
     */
    public boolean allowsJoin() {
        return context.freshness().isWithdrawn()
                ? !LinkReport.isUnderstoodBy(context.view().all())
                : ownMember().isEmpty() || !context.ownership().voters().awaitsFirstCall();
    }

    private void runRound(ClusterMember own) {
        if (context.freshness().hasStalledThread()) {
            return; // responses may have arrived unread
        }
        updateLinks();
        List<Link> active = select(link -> link.member.isReachable() && !link.member.isWithdrawn());
        // Members of an earlier release send no reports, so only the absence of their calls shows a fault.
        boolean uncalled = context.ownership().voters().awaitsFirstCall()
                && active.stream().allMatch(link -> link.member.links().isEmpty());
        uncalledRounds = uncalled ? uncalledRounds + 1 : 0;
        if (!context.freshness().isWithdrawn()) {
            findOwnFault(own, active).ifPresent(this::withdraw);
        } else if (!uncalled && active.stream().noneMatch(link -> link.isBrokenInbound() || link.isBrokenOutbound())) {
            context.ownership().rejoin();
        }
        if (links.values().stream().anyMatch(Link::needsCheck)) {
            select(link -> link.member.isReachable()).forEach(Link::ping);
        }
        announce();
    }

    /** Keeps the links to dead members, because a node that receives nothing may be declared dead again and again. */
    private void updateLinks() {
        List<ClusterMember> others = membership.members().stream()
                .filter(member ->
                        member.state() != MemberState.LEFT && !member.id().equals(self))
                .toList();
        links.keySet().retainAll(others.stream().map(ClusterMember::id).toList());
        others.forEach(member ->
                links.computeIfAbsent(member.id(), id -> new Link(member)).update(member));
    }

    private List<Link> select(Predicate<Link> condition) {
        return links.values().stream().filter(condition).toList();
    }

    private Optional<String> findOwnFault(ClusterMember own, List<Link> active) {
        List<Link> inbound = active.stream().filter(Link::isBrokenInbound).toList();
        List<Link> outbound = active.stream().filter(Link::isBrokenOutbound).toList();
        boolean failsAsReceiver = inbound.stream().anyMatch(sender -> {
            long unreached = countUnreached(sender.report(), active);
            return inbound.size() > unreached || (inbound.size() == unreached && sender.unanswered == 0);
        });
        boolean failsAsSender =
                outbound.stream().anyMatch(receiver -> outbound.size() > countReporters(receiver.member.id(), active));
        inboundFaultRounds = failsAsReceiver ? inboundFaultRounds + 1 : 0;
        outboundFaultRounds = failsAsSender ? outboundFaultRounds + 1 : 0;

        if (inboundFaultRounds >= CONFIRMATIONS || uncalledRounds > patienceRounds + CONFIRMATIONS) {
            return Optional.of("other nodes cannot reach this node over TCP at " + own.peerAddress());
        }
        // The others may have begun to ping only when they saw this node's report, so they need the time to confirm it.
        return outboundFaultRounds > patienceRounds + CONFIRMATIONS
                ? Optional.of("this node cannot reach other nodes over TCP at "
                        + outbound.stream()
                                .map(link -> link.member.peerAddress())
                                .toList())
                : Optional.empty();
    }

    /** Counts this node, and the active members that a report may name. */
    private static long countUnreached(LinkReport report, List<Link> active) {
        return 1
                + active.stream()
                        .filter(link -> report.mayName(link.member.id()))
                        .count();
    }

    /** Counts this node, and the active members that may be unable to reach a member. */
    private static long countReporters(String id, List<Link> active) {
        return 1 + active.stream().filter(link -> link.report().mayName(id)).count();
    }

    private void withdraw(String reason) {
        log.error("{}, so it refuses requests; check the firewalls, node.advertise and cluster.listen", reason);
        context.freshness().withdraw(reason);
        inboundFaultRounds = 0;
        outboundFaultRounds = 0;
    }

    private void announce() {
        LinkReport report = context.freshness().isWithdrawn()
                ? LinkReport.WITHDRAWN
                : LinkReport.of(select(Link::isBrokenOutbound).stream()
                        .map(link -> link.member.id())
                        .toList());
        if (!report.equals(announced)) {
            announced = report;
            membership.announce(report);
        }
    }
}
