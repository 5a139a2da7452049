// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.process;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Member;
import io.tagbahn.model.MemberState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Polls every node's member list every few milliseconds and records the changes. */
public final class MemberViews implements AutoCloseable {

    /** Limit on the total polling rate across all nodes. */
    private static final int POLLS_PER_SECOND_MAX = 400;

    private static final long POLL_MILLIS_MIN = 20;

    /** Time allowed for membership to converge on a busy machine. */
    public static final Duration AGREEMENT_MAX = Duration.ofMinutes(3);

    /** One node's view of a member. */
    public record Seen(MemberState state, long incarnation, long sinceNanos) {}

    /** A change of a member's state in one node's view; {@code to} is empty if the member is no longer listed. */
    public record Change(String observer, String subject, Optional<MemberState> to, long nanos) {}

    private final List<? extends Watchable> nodes;
    private final List<Watched> watched = new ArrayList<>();
    private final List<Change> changes = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService poller;

    public MemberViews(List<? extends Watchable> nodes) {
        this.nodes = nodes;
        long pollMillis = Math.max(POLL_MILLIS_MIN, 1_000L * nodes.size() / POLLS_PER_SECOND_MAX);
        poller = Executors.newSingleThreadScheduledExecutor(task -> {
            Thread thread = new Thread(task, "chaos-views");
            thread.setDaemon(true);
            return thread;
        });
        for (Watchable node : nodes) {
            Watched each = new Watched(node, node.client());
            watched.add(each);
            var _ = poller.scheduleAtFixedRate(
                    each::poll, pollMillis * watched.size() / (nodes.size() + 1), pollMillis, TimeUnit.MILLISECONDS);
        }
    }

    /** One node's view of the membership. */
    private final class Watched {
        private final Watchable node;
        private final RegistryClient client;
        private final AtomicBoolean polling = new AtomicBoolean();
        private final Map<String, Seen> view = new ConcurrentHashMap<>();
        private volatile long answeredNanos;

        Watched(Watchable node, RegistryClient client) {
            this.node = node;
            this.client = client;
        }

        void poll() {
            if (!polling.compareAndSet(false, true)) {
                return;
            }
            client.membersAsync().whenComplete((members, error) -> {
                if (error == null) {
                    take(members, System.nanoTime());
                }
                polling.set(false);
            });
        }

        private void take(List<Member> members, long nowNanos) {
            Map<String, Seen> now = new LinkedHashMap<>();
            for (Member member : members) {
                Seen before = view.get(member.id());
                boolean same = before != null
                        && before.state() == member.state()
                        && before.incarnation() == member.incarnation();
                now.put(member.id(), same ? before : new Seen(member.state(), member.incarnation(), nowNanos));
                if (before == null || before.state() != member.state()) {
                    changes.add(new Change(node.id(), member.id(), Optional.of(member.state()), nowNanos));
                }
            }
            for (String known : List.copyOf(view.keySet())) {
                if (!now.containsKey(known)) {
                    view.remove(known);
                    changes.add(new Change(node.id(), known, Optional.empty(), nowNanos));
                }
            }
            view.putAll(now);
            answeredNanos = nowNanos;
        }
    }

    /** The observer's view of a member; empty if it is not listed. */
    public Optional<Seen> seen(Watchable observer, String subject) {
        return Optional.ofNullable(viewOf(observer).view.get(subject));
    }

    /** Whether the observer lists the subject as alive, joining or suspect. */
    public boolean isMember(Watchable observer, String subject) {
        return seen(observer, subject)
                .filter(seen -> seen.state() != MemberState.DEAD && seen.state() != MemberState.LEFT)
                .isPresent();
    }

    boolean isAlive(Watchable observer, String subject) {
        return seen(observer, subject)
                .filter(seen -> seen.state() == MemberState.ALIVE || seen.state() == MemberState.JOINING)
                .isPresent();
    }

    /** Whether the observer's members are exactly these nodes, all alive. */
    public boolean agrees(Watchable observer, List<? extends Watchable> members) {
        long counted = viewOf(observer).view.keySet().stream()
                .filter(subject -> isMember(observer, subject))
                .count();
        return counted == members.size() && members.stream().allMatch(member -> isAlive(observer, member.id()));
    }

    /** Whether each of these nodes lists exactly these members, in a response received after the given time. */
    public boolean agree(List<? extends Watchable> members, long afterNanos) {
        return members.stream()
                .allMatch(member -> viewOf(member).answeredNanos - afterNanos > 0 && agrees(member, members));
    }

    public void awaitAgreement(Duration longest) {
        awaitAgreement(nodes, longest);
    }

    public void awaitAgreement(List<? extends Watchable> members, Duration longest) {
        long begunNanos = System.nanoTime();
        Waiting.orFail(
                "membership to converge on " + members.size() + " nodes", () -> agree(members, begunNanos), longest);
    }

    /** The changes after the given time. */
    public List<Change> changesSince(long nanos) {
        return changes.stream().filter(change -> change.nanos() - nanos > 0).toList();
    }

    /** The time of the last change in any view; the current time if there was none. */
    public long lastChangeNanos() {
        return changes.isEmpty()
                ? System.nanoTime()
                : changes.get(changes.size() - 1).nanos();
    }

    /** The number of nodes the observer lists, in any state. */
    public int listed(Watchable observer) {
        return viewOf(observer).view.size();
    }

    @SuppressWarnings("ReferenceEquality") // compares identities
    private Watched viewOf(Watchable node) {
        return watched.stream()
                .filter(each -> each.node == node)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(node.id() + " is not watched"));
    }

    @Override
    public void close() {
        poller.shutdownNow();
        watched.forEach(each -> each.client.close());
    }
}
