// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;

/** The location of a process: its machine ({@code node}), zone and region. */
public record Locality(Optional<String> node, Optional<String> zone, Optional<String> region) {

    /** Maximum length of each name, in UTF-8 bytes. */
    public static final int BYTES_MAX = 255;

    /** A locality with no known parts. */
    public static final Locality UNKNOWN = new Locality(Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * Treats an empty name, as from an unset environment variable, as absent.
     *
     * @throws InvalidArgument if a name is too long or contains a control character
     */
    public Locality {
        node = node.filter(name -> !name.isEmpty());
        zone = zone.filter(name -> !name.isEmpty());
        region = region.filter(name -> !name.isEmpty());
        node.ifPresent(name -> Text.checked("node", name, BYTES_MAX));
        zone.ifPresent(name -> Text.checked("zone", name, BYTES_MAX));
        region.ifPresent(name -> Text.checked("region", name, BYTES_MAX));
    }

    /** Returns 0 for the same node, 1 for the same zone, 2 for the same region, and 3 otherwise. */
    public int distanceTo(Locality there) {
        // If both regions are known, node and zone names are scoped to their region.
        if (differ(region, there.region)) {
            return 3;
        }
        if (same(node, there.node) && !differ(zone, there.zone)) {
            return 0;
        }
        if (same(zone, there.zone)) {
            return 1;
        }
        return same(region, there.region) ? 2 : 3;
    }

    private static boolean same(Optional<String> one, Optional<String> other) {
        return one.isPresent() && one.equals(other);
    }

    private static boolean differ(Optional<String> one, Optional<String> other) {
        return one.isPresent() && other.isPresent() && !one.equals(other);
    }
}
