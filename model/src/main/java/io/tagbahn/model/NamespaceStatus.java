// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.OptionalInt;

/**
 * A namespace in a listing.
 *
 * @param terminating whether the namespace is being deleted, and so accepts no registrations
 * @param instances the number of registered instances, or empty if they were not counted or the caller may not see them all
 */
public record NamespaceStatus(NamespaceInfo definition, boolean terminating, OptionalInt instances) {}
