// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.RegisterCommand;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/** Relates a registration command to the record that it changes. */
final class WriteCommands {

    private WriteCommands() {}

    /** Returns true if the stored generation is already the result of this command, so that it only renews the lease. */
    static boolean isRepeated(RegisterCommand command, StoredInstance known, LeaseTerms leases) {
        if (!known.hasLease() || !command.generation().equals(OptionalLong.of(known.generation()))) {
            return false;
        }
        boolean setsLease =
                command.mode() == RegisterMode.REPLACE || command.lease().isPresent();
        if (setsLease && leases.clampedMillis(command.lease()) != known.leaseMillis()) {
            return false;
        }
        List<String> entries = Arrays.asList(known.entries());
        return switch (command.mode()) {
            case REPLACE ->
                known.origin() == ContentHash.of(command.instance(), command.entries())
                        && EntrySets.minus(command.entries(), entries).isEmpty();
            case REMOVE -> EntrySets.minus(entries, removable(command, known)).size() == entries.size();
            case ADD -> false;
        };
    }

    /** Returns the tags that a command names, without the service name, which cannot be removed. */
    static List<String> removable(RegisterCommand command, StoredInstance known) {
        return EntrySets.minus(command.tags(), List.of(StoreKeys.nameEntry(known.instance())));
    }
}
