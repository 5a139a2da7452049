// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.tagbahn.model.Instance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Converts instances to the address groups of a channel. */
final class Addresses {

    private static final Logger log = LoggerFactory.getLogger(Addresses.class);

    /** Resolves a host name. May block. */
    @FunctionalInterface
    interface Lookup {
        InetAddress[] of(String host) throws UnknownHostException;
    }

    /** @param complete false if an instance was skipped because its host name could not be resolved */
    record Found(List<EquivalentAddressGroup> groups, boolean complete) {}

    private final String port;
    private final int seed;
    private final Lookup lookup;

    /**
     * @param seed determines the address order; differs per channel, so that channels do not all start with the same
     *     server
     */
    Addresses(String port, int seed, Lookup lookup) {
        this.port = port;
        this.seed = seed;
        this.lookup = lookup;
    }

    /** Resolves host names and may block. Every instance must have a weight above 0. */
    Found of(List<Instance> instances) {
        List<Instance> ordered = new ArrayList<>(instances);
        ordered.sort(Comparator.comparingDouble(this::rank)
                .thenComparing(each -> each.id().toString()));
        List<EquivalentAddressGroup> groups = new ArrayList<>();
        for (Instance instance : ordered) {
            try {
                groups.add(new EquivalentAddressGroup(addresses(instance), attributes(instance)));
            } catch (UnknownHostException e) {
                log.warn("skipping instance {}: cannot resolve host {}", instance.id(), instance.host());
            }
        }
        return new Found(groups, groups.size() == ordered.size());
    }

    /**
     * Returns a key for weighted rendezvous hashing. An instance comes first in its weight's share of the channels, which is
     * what {@code pick_first} needs, and a change of one instance does not reorder the others.
     */
    private double rank(Instance instance) {
        long key = ((long) seed << Integer.SIZE) + instance.id().hashCode();
        return -Math.log(1 - new SplittableRandom(key).nextDouble()) / instance.weight();
    }

    private List<SocketAddress> addresses(Instance instance) throws UnknownHostException {
        int called = instance.namedPorts().getOrDefault(port, instance.port());
        List<SocketAddress> addresses = new ArrayList<>();
        for (InetAddress address : lookup.of(instance.host().toString())) {
            addresses.add(new InetSocketAddress(address, called));
        }
        return addresses;
    }

    private static Attributes attributes(Instance instance) {
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(TagbahnAttributes.INSTANCE_ID, instance.id().toString())
                .set(TagbahnAttributes.WEIGHT, instance.weight());
        instance.locality().node().ifPresent(node -> attributes.set(TagbahnAttributes.NODE, node));
        instance.locality().zone().ifPresent(zone -> attributes.set(TagbahnAttributes.ZONE, zone));
        instance.locality().region().ifPresent(region -> attributes.set(TagbahnAttributes.REGION, region));
        return attributes.build();
    }
}
