// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.model.RegistryException;
import java.util.List;
import java.util.Optional;

/** What a {@link Relay} reports about its target. No method blocks. */
interface FeedStatus {

    /** Returns whether calls no longer wait for a first list. */
    boolean isListed();

    boolean mayBeIncomplete();

    /** Returns the newest error from the registry, unless it has responded since. */
    Optional<RegistryException> error();

    /** Returns the current warnings about the terms of the target. */
    List<String> termWarnings();
}
