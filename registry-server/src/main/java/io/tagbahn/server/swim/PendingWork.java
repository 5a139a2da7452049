// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Bounded queues of members to probe immediately or to push to, and of addresses to run a push-pull with. */
final class PendingWork {

    private static final int PROBES_MAX = 64;

    private final int exchangesMax;
    private final Set<String> probes = new LinkedHashSet<>();
    private final Set<HostPort> exchanges = new LinkedHashSet<>();
    private final Set<MemberEntry> pushes = new LinkedHashSet<>();
    private List<MemberEntry> newcomers = new ArrayList<>();

    PendingWork(int exchangesMax) {
        this.exchangesMax = exchangesMax;
    }

    /** Queues a new member for the current probe round. The number of members bounds this queue. */
    void addNewcomer(MemberEntry newcomer) {
        newcomers.add(newcomer);
    }

    List<MemberEntry> newcomers() {
        if (newcomers.isEmpty()) {
            return List.of();
        }
        List<MemberEntry> all = newcomers;
        newcomers = new ArrayList<>();
        return all;
    }

    void probe(String id) {
        if (probes.size() < PROBES_MAX) {
            probes.add(id);
        }
    }

    void exchange(HostPort address) {
        if (exchanges.size() < exchangesMax) {
            exchanges.add(address);
        }
    }

    /** Queues a push of the member list, if datagrams do not reach the member. */
    void pushIfStreamOnly(MemberEntry member) {
        if (member.isStreamOnly() && pushes.size() < PushPull.NOTIFIED_DIRECTLY_MAX) {
            pushes.add(member);
        }
    }

    Optional<MemberEntry> nextPush() {
        return first(pushes);
    }

    boolean hasProbe() {
        return !probes.isEmpty();
    }

    boolean hasExchange() {
        return !exchanges.isEmpty();
    }

    Optional<String> nextProbe() {
        return first(probes);
    }

    Optional<HostPort> nextExchange() {
        return first(exchanges);
    }

    private static <T> Optional<T> first(Set<T> set) {
        Iterator<T> iterator = set.iterator();
        if (!iterator.hasNext()) {
            return Optional.empty();
        }
        T first = iterator.next();
        iterator.remove();
        return Optional.of(first);
    }
}
