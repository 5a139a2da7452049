// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Locality;
import io.tagbahn.server.protocol.RecordFingerprint;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Content hashes of instances and entry sets. They are part of the protocol and identical on every node and JVM. */
public final class ContentHash {

    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private ContentHash() {}

    /** Hashes all fields of an instance. */
    public static long of(Instance instance) {
        long hash = withoutCheck(instance);
        // An instance without a check must hash as it does in builds that have no health checks.
        return instance.check().isPresent()
                ? mixed(hash, of(instance.check().get().text()))
                : hash;
    }

    /** Hashes all fields except the health check. */
    private static long withoutCheck(Instance instance) {
        long hash = of(instance.id().value());
        hash = mixed(hash, of(instance.serviceName().value()));
        hash = mixed(hash, of(instance.host().toString()));
        hash = mixed(hash, instance.port());
        hash = mixed(hash, instance.weight());
        hash = mixed(hash, of(instance.status().name()));
        hash = mixed(hash, of(instance.locality()));
        long ports = 0;
        for (Map.Entry<String, Integer> port : instance.namedPorts().entrySet()) {
            ports += mixed(of(port.getKey()), port.getValue());
        }
        long metadata = 0;
        for (Map.Entry<String, String> entry : instance.metadata().entrySet()) {
            metadata += mixed(of(entry.getKey()), of(entry.getValue()));
        }
        return mixed(mixed(hash, ports), metadata);
    }

    /** Hashes a full registration ({@code REPLACE}): the instance and all its entries. */
    public static long of(Instance instance, List<String> entries) {
        long sum = 0;
        for (String entry : entries) {
            sum += of(entry);
        }
        return mixed(of(instance), sum);
    }

    /** Returns the fingerprint of a record with these entries. */
    public static RecordFingerprint fingerprint(Instance instance, List<String> entries) {
        long sum = 0;
        for (String entry : entries) {
            sum += of(entry);
        }
        long hash = mixed(of(instance.serviceName().value()), sum);
        return new RecordFingerprint(hash == 0 ? 1 : hash, entries.size());
    }

    /**
     * Breaks the tie between two registrations of one instance that have the same generation. If they differ only in
     * their health check, the one with a check wins, because the other may come from a build without health checks.
     *
     * @param origin hash of the full registration that the first one derives from
     * @return a positive number if the first wins, a negative one if the second wins, 0 if they are equivalent
     */
    public static int compare(Instance instance, long origin, Instance other, long otherOrigin) {
        if (!instance.equals(other)) {
            int byInstance = Long.compareUnsigned(withoutCheck(instance), withoutCheck(other));
            if (byInstance == 0) {
                byInstance = Boolean.compare(
                        instance.check().isPresent(), other.check().isPresent());
            }
            if (byInstance == 0) {
                byInstance = Long.compareUnsigned(of(instance), of(other));
            }
            if (byInstance != 0) {
                return byInstance;
            }
        }
        return Long.compareUnsigned(origin, otherOrigin);
    }

    /** Hashes a locality. */
    public static long of(Locality locality) {
        return mixed(mixed(of(locality.node()), of(locality.zone())), of(locality.region()));
    }

    private static long of(Optional<String> place) {
        return place.isPresent() ? of(place.get()) : 1;
    }

    /** Hashes a string. The hash of a set of entries is the sum of their hashes. */
    public static long of(String text) {
        long hash = text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * MULTIPLIER;
            hash ^= hash >>> 29;
        }
        return hash;
    }

    /** Combines two hashes; the order matters. */
    public static long mixed(long hash, long next) {
        long mixed = (Long.rotateLeft(hash, 25) ^ next) * MULTIPLIER;
        return mixed ^ mixed >>> 32;
    }
}
