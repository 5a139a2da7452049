// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.NodeReport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * What a client carries from one test to the next, for the JUnit extension.
 *
 * @hidden
 */
@Internal
public final class ClientState {

    private ClientState() {}

    /** Returns a snapshot of the registrations that a client and its views renew. */
    public static List<Registration> registrations(RegistryClient client) {
        List<Registration> open = new ArrayList<>();
        client.runtime().forEachRegistration((namespace, registration) -> open.add(registration));
        return open;
    }

    /** Like {@link RegistryClient#status}, with the node's memory. */
    public static NodeReport report(RegistryClient client) {
        return client.runtime().awaitRead(client.runtime().calls().read(RegistryNode::report));
    }

    /** Returns the outcome of a registration's first attempt. After a failure, the client may keep trying. */
    public static CompletionStage<LeaseGrant> firstResponse(Registration registration) {
        return registration.firstResponse();
    }

    /** Forgets the results of earlier lookups. */
    public static void clearCache(RegistryClient client) {
        client.runtime().clearCache();
    }
}
