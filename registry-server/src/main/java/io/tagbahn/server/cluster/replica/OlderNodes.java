// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.RegistryFault;

/** Recognizes the nodes of earlier releases during a rolling upgrade. */
public final class OlderNodes {

    private OlderNodes() {}

    /** Returns true if a call failed because the node lacks the method. An internal error says nothing about its release. */
    public static boolean lacksMethod(Throwable error) {
        return Futures.cause(error) instanceof RegistryFault fault && fault.isUnknownMethod();
    }
}
