// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.ranking;

import io.tagbahn.model.Availability;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Term;
import io.tagbahn.semantics.internal.description.OwnedIri;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A provider with its hosts.
 *
 * @param rank equal for providers that tie
 * @param name the original IRI, which all versions of a provider share
 * @param versions how many of its versions have this rank
 * @param isLost whether its hosts are kept only because the registry may have lost them
 */
public record RankedProvider(int rank, String name, int versions, List<Offer> offers, boolean isLost) {

    /**
     * The hosts that offer a provider under one tag.
     *
     * @param row builds the row that gave the provider its rank, without the selector's own values
     */
    public record Offer(String tag, List<Instance> hosts, Supplier<Map<String, Term>> row) {}

    /** Returns the hosts of all offers, each once. */
    public List<Instance> hosts() {
        Map<InstanceId, Instance> hosts = new LinkedHashMap<>();
        offers.forEach(offer -> offer.hosts().forEach(host -> hosts.putIfAbsent(host.id(), host)));
        return List.copyOf(hosts.values());
    }

    /** Returns the availability of the best host. */
    public Availability availability() {
        return Availability.best(offers, offer -> Availability.best(offer.hosts(), Availability::of));
    }

    RankedProvider merge(RankedProvider other) {
        List<Offer> both = new ArrayList<>(offers);
        both.addAll(other.offers);
        return new RankedProvider(rank, name, versions + other.versions, both, isLost && other.isLost);
    }

    /** Unrelated services may all call their provider {@code <>}, so each of them is a provider of its own. */
    List<RankedProvider> splitIfUnnamed() {
        if (!OwnedIri.isUnnamed(name)) {
            return List.of(this);
        }
        Map<String, List<Offer>> byName = new TreeMap<>();
        for (Offer offer : offers) {
            offer.hosts().stream()
                    .collect(Collectors.groupingBy(host -> host.serviceName().value() + " " + name))
                    .forEach((own, hosts) -> byName.computeIfAbsent(own, _ -> new ArrayList<>())
                            .add(new Offer(offer.tag(), hosts, offer.row())));
        }
        return byName.entrySet().stream()
                .map(own -> new RankedProvider(rank, own.getKey(), versions, own.getValue(), isLost))
                .toList();
    }
}
