// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/**
 * The definition of a namespace.
 *
 * @param fallback the namespaces that answer, in this order, when a lookup finds no available instance in this one. Their
 *     own fallbacks are not followed
 * @param instancesMax the number of instances at which the namespace rejects new ones, or empty for no limit of its own
 */
public record NamespaceInfo(Namespace name, List<Namespace> fallback, OptionalInt instancesMax) {

    /** Maximum length of a fallback list. */
    public static final int FALLBACK_MAX = 8;

    /** Maximum number of definitions in one request. */
    public static final int BATCH_MAX = 100;

    /** @throws InvalidArgument if the fallback list is too long, repeats a namespace or names this one, or if the limit is negative */
    public NamespaceInfo {
        if (fallback.size() > FALLBACK_MAX) {
            throw new InvalidArgument(
                    "fallback", "must have at most " + FALLBACK_MAX + " namespaces, got " + fallback.size());
        }
        if (fallback.contains(name)) {
            throw new InvalidArgument("fallback", "must not contain the namespace '" + name + "' itself");
        }
        if (Set.copyOf(fallback).size() < fallback.size()) {
            throw new InvalidArgument("fallback", "must not repeat a namespace, got " + fallback);
        }
        if (instancesMax.orElse(0) < 0) {
            throw new InvalidArgument("instancesMax", "must not be negative, got " + instancesMax.getAsInt());
        }
        fallback = List.copyOf(fallback);
    }

    /** Creates a definition without a limit on instances. */
    public NamespaceInfo(Namespace name, List<Namespace> fallback) {
        this(name, fallback, OptionalInt.empty());
    }
}
