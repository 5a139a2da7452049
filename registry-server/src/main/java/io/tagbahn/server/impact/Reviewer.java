// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.model.TokenInfo;
import io.tagbahn.server.access.Grants;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The caller for whom a report is made, and what the node knows about tokens and namespaces.
 *
 * @param tokens those that are neither expired nor revoked
 * @param holders returns the holder of a token by its id, or empty if the token is unknown or no longer valid
 * @param fallbacks the fallback list of every namespace
 */
public record Reviewer(
        Principal caller,
        List<TokenInfo> tokens,
        Function<String, Optional<Principal>> holders,
        Map<Namespace, List<Namespace>> fallbacks,
        SafetyRule rule) {
    /** A reader cannot ignore callers in a namespace that is hidden from it, because its dry runs could then guess their names. */
    boolean ignores(String name, Namespace namespace) {
        return rule.ignores(name)
                && (Permissions.mayChangeOntologies(caller)
                        || caller.in(namespace).isUnlimited(Scope.READ));
    }

    /** Returns a namespace, followed by its fallback list. */
    List<Namespace> lookupOrder(Namespace namespace) {
        return Stream.concat(Stream.of(namespace), fallbacks.getOrDefault(namespace, List.of()).stream())
                .toList();
    }

    /** Returns the ids of the tokens that the caller may list, and counts the others. */
    Names ids(Stream<TokenInfo> some) {
        Names ids = new Names();
        some.distinct().sorted(Comparator.comparing(TokenInfo::id)).forEach(token -> {
            if (Grants.mayList(caller, token)) {
                ids.add(token.id());
            } else {
                ids.addHidden();
            }
        });
        return ids;
    }
}
