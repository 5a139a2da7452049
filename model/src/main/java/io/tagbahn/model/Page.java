// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.Optional;

/**
 * One page of a listing.
 *
 * @param nextCursor where the next page starts; empty on the last page
 * @hidden
 */
@Internal
public record Page<T>(T content, Optional<String> nextCursor) {}
