// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Draws rounds of faults from a seed. It keeps within the fault model: at most {@code replicas - 1} nodes fail in a
 * round, and none during a partition, where one side may hold the only copy of a write.
 *
 * <p>Hosts are numbered from 1. There is one more host than the cluster starts with, for a node that joins.
 */
public final class FaultSchedule {

    public static final int REPLICAS = 3;

    /** The nodes' {@code lease.tombstone}. Only {@link FaultKind#DOWNTIME} lasts longer. */
    public static final Duration TOMBSTONE = Duration.ofSeconds(25);

    private static final List<Duration> SKEWS =
            List.of(Duration.ofMinutes(-10), Duration.ofSeconds(-20), Duration.ofSeconds(20), Duration.ofMinutes(10));

    /** The kinds that take a node out of service, and may share a round. */
    private static final Set<FaultKind> NODE_FAULTS = EnumSet.range(FaultKind.KILL, FaultKind.LEAVE);

    /**
     * A fault on some hosts.
     *
     * @param others the hosts that a partition separates from {@code hosts}
     * @param skew the offset of a skewed clock
     */
    record Fault(FaultKind kind, List<Integer> hosts, List<Integer> others, Duration skew) {

        Fault(FaultKind kind, int host) {
            this(kind, List.of(host), List.of(), Duration.ZERO);
        }
    }

    /**
     * Faults that begin together.
     *
     * @param length how long they last
     * @param staggered whether nodes restart one after the other
     * @param calm the time from the cluster's recovery to the next round
     */
    public record Round(List<Fault> faults, Duration length, boolean staggered, Duration calm) {

        boolean has(FaultKind kind) {
            return faults.stream().anyMatch(fault -> fault.kind() == kind);
        }
    }

    private final Random random;
    private final List<FaultKind> kinds;
    private final int nodes;
    private final Set<Integer> members = new TreeSet<>();

    /** Each round takes its first fault from a shuffled deck, so that a short run meets every kind. */
    private final Deque<FaultKind> deck = new ArrayDeque<>();

    public FaultSchedule(long seed, Set<FaultKind> kinds, int nodes) {
        this.random = new Random(seed);
        this.kinds = kinds.stream().sorted().toList();
        this.nodes = nodes;
        IntStream.rangeClosed(1, nodes).forEach(members::add);
    }

    public static int hosts(int nodes) {
        return nodes + 1;
    }

    /** Returns the next round. It has no faults if none of the kinds is possible, such as a join without a free host. */
    public Round next() {
        List<Integer> healthy = new ArrayList<>(members);
        Collections.shuffle(healthy, random);
        FaultKind first = draw();
        List<Fault> faults = new ArrayList<>();
        if (first == FaultKind.DISK || (kinds.contains(FaultKind.DISK) && random.nextInt(5) == 0)) {
            faults.add(new Fault(FaultKind.DISK, anyOf(healthy)));
        }
        if (first == FaultKind.SKEW || (kinds.contains(FaultKind.SKEW) && random.nextInt(4) == 0)) {
            faults.add(new Fault(FaultKind.SKEW, List.of(anyOf(healthy)), List.of(), anyOf(SKEWS)));
        }
        if (first == FaultKind.PARTITION) {
            faults.add(partition(healthy));
        } else {
            addNodeFaults(first, healthy, faults);
        }
        Duration length = switch (first) {
            case DOWNTIME -> TOMBSTONE.plus(between(8, 12));
            case PARTITION -> between(2, 12);
            case STUTTER -> between(12, 16); // long enough for a lease to end on a former home
            default -> between(1, 8);
        };
        // Half of the rounds begin while the ownership changes of the last one are still settling.
        return new Round(faults, length, random.nextInt(3) > 0, random.nextBoolean() ? between(0, 2) : between(5, 8));
    }

    private FaultKind draw() {
        if (deck.isEmpty()) {
            List<FaultKind> shuffled = new ArrayList<>(kinds);
            Collections.shuffle(shuffled, random);
            deck.addAll(shuffled);
        }
        FaultKind kind = deck.stream().filter(this::isPossible).findFirst().orElse(deck.getFirst());
        deck.remove(kind);
        return kind;
    }

    private boolean isPossible(FaultKind kind) {
        return switch (kind) {
            case JOIN -> members.size() < hosts(nodes);
            case LEAVE -> members.size() > Math.max(REPLICAS, nodes - 1);
            default -> true;
        };
    }

    private void addNodeFaults(FaultKind first, List<Integer> healthy, List<Fault> faults) {
        List<FaultKind> companions = kinds.stream()
                .filter(kind -> NODE_FAULTS.contains(kind) && kind != FaultKind.DOWNTIME)
                .toList();
        List<Integer> free = IntStream.rangeClosed(1, hosts(nodes))
                .filter(host -> !members.contains(host))
                .boxed()
                .toList();
        int joined = 0;
        int count = random.nextInt(5) == 0 ? 1 : REPLICAS - 1;
        for (int i = 0; i < count; i++) {
            boolean same = NODE_FAULTS.contains(first) && (i == 0 || random.nextBoolean());
            FaultKind kind = same || companions.isEmpty() ? first : anyOf(companions);
            if (kind == FaultKind.JOIN) {
                if (joined < free.size()) {
                    members.add(free.get(joined));
                    faults.add(new Fault(kind, free.get(joined++)));
                }
            } else if (NODE_FAULTS.contains(kind) && isPossible(kind)) {
                faults.add(new Fault(kind, healthy.get(i)));
                if (kind == FaultKind.LEAVE) {
                    members.remove(healthy.get(i));
                }
            }
        }
    }

    private Fault partition(List<Integer> hosts) {
        boolean oneLink = random.nextInt(4) == 0;
        int minority = oneLink ? 1 : 1 + random.nextInt(hosts.size() / 2);
        return new Fault(
                FaultKind.PARTITION,
                List.copyOf(hosts.subList(0, minority)),
                List.copyOf(hosts.subList(minority, oneLink ? 2 : hosts.size())),
                Duration.ZERO);
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Duration between(int secondsMin, int secondsMax) {
        return Duration.ofMillis(random.nextLong(secondsMin * 1_000L, secondsMax * 1_000L));
    }
}
