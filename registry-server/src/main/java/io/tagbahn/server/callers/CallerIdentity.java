// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.callers;

import io.tagbahn.model.Host;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.inference.MeaningSince;
import java.net.InetAddress;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who has asked a query, and under which conditions. All of it is a claim, except the token.
 *
 * @param name empty for a caller that is known only by its {@code address}
 * @param isInferred whether the name is that of the one service at the caller's address
 * @param tokenId the id of the caller's token
 * @param fallback whether the namespace's fallback list may answer
 * @param interactive whether a person asked
 * @param since the changes of the ontologies that its terms outlive while it watches
 */
public record CallerIdentity(
        String name,
        boolean isInferred,
        @Nullable InetAddress address,
        String tokenId,
        Origin.Api api,
        Namespace namespace,
        boolean fallback,
        boolean interactive,
        MeaningSince since)
        implements Comparable<CallerIdentity> {

    /** The ids of the callers that have no token of their own. */
    private static final Set<String> SHARED_IDS = Set.of("open", Access.ANONYMOUS, Access.DNS);

    /** Returns this caller as the service that is registered at its address. */
    public CallerIdentity as(String service) {
        return new CallerIdentity(service, true, null, tokenId, api, namespace, fallback, interactive, since);
    }

    /** Returns the name, or else the token, or else the address. */
    public String label() {
        if (!name.isEmpty()) {
            return name;
        }
        if (!SHARED_IDS.contains(tokenId)) {
            return "token " + tokenId;
        }
        return address == null
                ? Access.UNKNOWN
                : Host.ofAddress(address.getAddress()).toString();
    }

    /** Orders by the name alone; see {@link Row#compareTo}. */
    @Override
    public int compareTo(CallerIdentity other) {
        return name.compareTo(other.name);
    }
}
