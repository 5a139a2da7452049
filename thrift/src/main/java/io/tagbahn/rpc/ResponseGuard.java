// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.tagbahn.model.RegistryException;
import java.util.Optional;

/** Decides on the event loop whether a large response is decoded. */
@FunctionalInterface
public interface ResponseGuard {

    /** Smaller responses are always decoded. */
    int UNGUARDED_BYTES = 16 << 10;

    /**
     * Returns the error with which the call fails instead, if any.
     *
     * @param decodedBytes the estimated memory of the decoded response
     */
    Optional<RegistryException> refusal(String method, long decodedBytes);
}
