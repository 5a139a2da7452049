// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StoreKeys;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The report of a node whose registrations have reached {@code limits.bytes}.
 *
 * @param onlyFor the namespaces that may add nothing, starting with the one that has grown most; empty if none may
 * @param copyRoomLeft the part of the room for copies that restores and shrunk services may still use, between 0 and 1
 */
public record FullStore(long bytesMax, long heapBytes, List<Namespace> onlyFor, double copyRoomLeft) {

    public boolean hasCopyRoom() {
        return copyRoomLeft > 0;
    }

    public boolean refuses(RegisterCommand command) {
        return command.usesCopyRoom()
                ? !hasCopyRoom()
                : onlyFor.isEmpty()
                        || onlyFor.contains(
                                StoreKeys.namespace(command.instance().id()));
    }

    /**
     * Returns the error for a registration that would add something. Its signal ends the call, while the libraries keep
     * registering at their own pace. Any other signal would make a client hold back its heartbeats and lookups too.
     */
    public RegistryException refusal() {
        return refusal(String.format(
                Locale.ROOT,
                "registrations have reached a node's limit of %.1f MiB (limits.bytes)"
                        + " in its heap of %d MiB; deregister instances, or raise the heap with -Xmx, and limits.bytes if it is set",
                bytesMax / (double) (1 << 20),
                heapBytes >> 20));
    }

    /** Like {@link #refusal()}, for any limit on a node's registrations. */
    public static RegistryException refusal(String reason) {
        return new Overloaded("the registry is full: " + reason, Signal.STOP, Optional.empty())
                .dueTo(ErrorCause.HEAP_LIMIT);
    }

    /** Returns true if the error is a {@link #refusal}. */
    public static boolean isRefusal(Throwable error) {
        return error instanceof Overloaded overloaded
                && overloaded.signal() == Signal.STOP
                && overloaded.isDueTo(ErrorCause.HEAP_LIMIT);
    }
}
