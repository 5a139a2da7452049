// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

import io.tagbahn.model.HostPort;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tracks which of the seeds and of the members remembered from the last run have been found in the cluster. */
final class Contacts {

    private final HostPort self;
    private final MemberTable table;
    private final List<String> seeds;
    private final List<HostPort> remembered;
    private final Set<HostPort> rememberedNotFound;

    /** The latest gossip address of each seed that has responded. */
    private final Map<String, HostPort> resolved = new HashMap<>();

    /** The gossip address at which each seed was last a live member. */
    private final Map<String, HostPort> found = new LinkedHashMap<>();

    Contacts(HostPort self, MemberTable table, List<String> seeds, List<HostPort> remembered) {
        this.self = self;
        this.table = table;
        this.seeds = List.copyOf(seeds);
        this.remembered = List.copyOf(remembered);
        this.rememberedNotFound = new HashSet<>(remembered);
    }

    List<String> seeds() {
        return seeds;
    }

    List<HostPort> remembered() {
        return remembered;
    }

    void resolved(Map<String, HostPort> addresses) {
        resolved.putAll(addresses);
    }

    /** Records the seeds that are live members now. Call after every input. */
    void update() {
        for (String seed : seeds) {
            HostPort address = resolved.get(seed);
            if (address != null && isLive(address)) {
                found.put(seed, address);
            }
        }
    }

    /** Returns whether this node or a live member has the address. */
    boolean isLive(HostPort address) {
        return address.equals(self) || table.liveAt(address).isPresent();
    }

    /** Returns the seeds that are not known to be live members. */
    List<String> missingSeeds() {
        return seeds.stream()
                .filter(seed -> !resolved.containsKey(seed) || !isLive(resolved.get(seed)))
                .toList();
    }

    /** Returns whether more than half of the seeds are live members. Several names of one node count once. */
    boolean hasSeedMajority() {
        return resolved.values().stream().filter(this::isLive).distinct().count()
                > missingSeeds().size();
    }

    /** Returns the gossip addresses of the seeds that were members during this run and no longer are. */
    List<HostPort> lostSeeds() {
        return found.values().stream().filter(address -> !isLive(address)).toList();
    }

    /** Returns whether every seed has been a member during this run, and every remembered member is accounted for. */
    boolean allFound() {
        rememberedNotFound.removeIf(address -> isLive(address) || hasAddress(table.gone(), address));
        return rememberedNotFound.isEmpty() && found.keySet().containsAll(seeds);
    }

    /** Returns whether the address is that of a current or former member, as opposed to a seed that never was one. */
    boolean wasMember(HostPort address) {
        return isLive(address)
                || remembered.contains(address)
                || found.keySet().stream().anyMatch(seed -> address.equals(resolved.get(seed)))
                || hasAddress(table.gone(), address);
    }

    private static boolean hasAddress(Collection<MemberEntry> members, HostPort address) {
        return members.stream().anyMatch(member -> member.address().equals(address));
    }
}
