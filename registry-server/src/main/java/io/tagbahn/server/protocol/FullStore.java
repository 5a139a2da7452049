// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import java.util.Locale;
import java.util.Optional;

/**
 * The report of a node whose registrations have reached {@code limits.bytes}.
 *
 * @param onlyFor the namespace that may add nothing, or empty if none may
 */
public record FullStore(long bytesMax, long heapBytes, Optional<Namespace> onlyFor) {

    public boolean refuses(Namespace namespace) {
        return onlyFor.map(namespace::equals).orElse(true);
    }

    /**
     * Returns the error for a registration that would add something. Its signal ends the call, while the libraries keep
     * registering at their own pace. Any other signal would make a client hold back its heartbeats and lookups too.
     */
    public RegistryException refusal() {
        return new Overloaded(
                        String.format(
                                Locale.ROOT,
                                "the registry is full: registrations have reached a node's limit of %.1f MiB (limits.bytes)"
                                        + " in its heap of %d MiB; deregister instances, or raise the heap with -Xmx, and limits.bytes if it is set",
                                bytesMax / (double) (1 << 20),
                                heapBytes >> 20),
                        Signal.STOP,
                        Optional.empty())
                .dueTo(ErrorCause.HEAP_LIMIT);
    }

    /** Returns true if the error is a {@link #refusal}. */
    public static boolean isRefusal(Throwable error) {
        return error instanceof Overloaded overloaded
                && overloaded.signal() == Signal.STOP
                && overloaded.isDueTo(ErrorCause.HEAP_LIMIT);
    }
}
