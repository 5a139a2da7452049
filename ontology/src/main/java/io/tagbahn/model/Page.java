// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.Optional;

/**
 * One page of a listing.
 *
 * @param nextCursor where the next page starts; empty on the last page
 */
public record Page<T>(T content, Optional<String> nextCursor) {}
