// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.server.protocol.RetaggedInstances;
import io.tagbahn.server.protocol.RetaggedInstances.Drop;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.peer.DropDetails;
import io.tagbahn.wire.EncodedServicePeer;
import io.tagbahn.wire.WireInstance;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The instances of one response to a lookup or a match. Each is encoded once, and the response refers to it by its index. */
final class WireViews {

    private final IdentityHashMap<InstanceView, Integer> indexOf = new IdentityHashMap<>();
    private final List<InstanceView> views = new ArrayList<>();

    /** Adds the instances that are new, and returns the indexes of all. */
    List<Integer> add(List<InstanceView> peers) {
        List<Integer> places = new ArrayList<>(peers.size());
        for (InstanceView peer : peers) {
            Integer place = indexOf.get(peer);
            if (place == null) {
                place = views.size();
                indexOf.put(peer, place);
                views.add(peer);
            }
            places.add(place);
        }
        return places;
    }

    List<ServicePeer> peers() {
        List<ServicePeer> peers = new ArrayList<>(views.size());
        views.forEach(view -> peers.add(view.form(ServicePeer.class, EncodedServicePeer::new)));
        return peers;
    }

    ByteBuffer fingerprints() {
        ByteBuffer fingerprints = ByteBuffer.allocate(Long.BYTES * views.size());
        views.forEach(view -> fingerprints.putLong(view.fingerprint()));
        return fingerprints.flip();
    }

    /**
     * Decodes the instances. Each keeps the received struct, which is passed on to the client without being mapped again.
     *
     * @param fingerprints null from a node of an earlier release
     * @throws InvalidArgument if there is not one fingerprint for each instance
     */
    static List<InstanceView> fromWire(List<ServicePeer> peers, @Nullable ByteBuffer fingerprints) {
        if (fingerprints != null && fingerprints.remaining() != Long.BYTES * peers.size()) {
            throw new InvalidArgument(
                    "fingerprints",
                    "must have " + Long.BYTES * peers.size() + " bytes, got " + fingerprints.remaining());
        }
        List<InstanceView> views = new ArrayList<>(peers.size());
        for (ServicePeer wire : peers) {
            long fingerprint = fingerprints == null ? RecordFingerprint.UNKNOWN.hash() : fingerprints.getLong();
            InstanceView view = new InstanceView(WireInstance.fromPeer(wire), fingerprint);
            view.form(ServicePeer.class, instance -> wire);
            views.add(view);
        }
        return views;
    }

    /** @throws InvalidArgument if an index is out of range */
    static List<InstanceView> select(List<InstanceView> views, List<Integer> places) {
        List<InstanceView> selected = new ArrayList<>(places.size());
        for (int place : places) {
            if (place < 0 || place >= views.size()) {
                throw new InvalidArgument("places", "must be between 0 and " + (views.size() - 1) + ", got " + place);
            }
            selected.add(views.get(place));
        }
        return selected;
    }

    /** Returns null if there are none, so that the field is left out. */
    static @Nullable Map<String, Integer> toWire(RetaggedInstances retagged) {
        if (retagged.isEmpty()) {
            return null;
        }
        Map<String, Integer> ages = new HashMap<>();
        retagged.drops().forEach((id, drop) -> ages.put(id.value(), ageMillis(drop)));
        return ages;
    }

    static @Nullable DropDetails details(RetaggedInstances retagged) {
        if (retagged.isEmpty()) {
            return null;
        }
        DropDetails details = new DropDetails(new HashMap<>());
        retagged.drops().forEach((id, drop) -> details.putToGenerations(id.value(), drop.generation()));
        retagged.unlisted().ifPresent(drop -> details.setUnlistedMillis(ageMillis(drop)));
        return details;
    }

    private static int ageMillis(Drop drop) {
        return (int) TimeUnit.NANOSECONDS.toMillis(-drop.nanos());
    }

    static RetaggedInstances retagged(@Nullable Map<String, Integer> ages, @Nullable DropDetails details) {
        if (ages == null) {
            return RetaggedInstances.NONE;
        }
        Map<String, Long> generations = details == null ? Map.of() : details.getGenerations();
        Map<InstanceId, Drop> drops = new HashMap<>();
        ages.forEach((id, millis) ->
                drops.put(new InstanceId(id), drop(millis, generations.getOrDefault(id, Drop.UNKNOWN))));
        return new RetaggedInstances(
                drops,
                Optional.ofNullable(details)
                        .filter(DropDetails::isSetUnlistedMillis)
                        .map(set -> drop(set.getUnlistedMillis(), Drop.UNKNOWN)));
    }

    private static Drop drop(int ageMillis, long generation) {
        return new Drop(-TimeUnit.MILLISECONDS.toNanos(Math.max(0, ageMillis)), generation, Drop.UNKNOWN);
    }
}
