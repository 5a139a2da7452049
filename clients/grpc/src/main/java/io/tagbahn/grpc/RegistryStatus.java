// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Status;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;

/**
 * Maps resolution failures to gRPC statuses.
 *
 * <p>Transient failures are UNAVAILABLE, so that wait-for-ready calls keep waiting. An invalid query is INTERNAL,
 * because gRPC reserves INVALID_ARGUMENT and NOT_FOUND for servers.
 */
final class RegistryStatus {

    private RegistryStatus() {}

    static Status of(RegistryException error, TagbahnTarget target) {
        return code(error)
                .withDescription("cannot resolve " + target.hosts() + " through the registry: " + error.getMessage())
                .withCause(error);
    }

    private static Status code(RegistryException error) {
        return switch (error) {
            case Unauthorized unauthorized ->
                unauthorized.reason() == Unauthorized.Reason.NOT_ALLOWED
                        ? Status.PERMISSION_DENIED
                        : Status.UNAUTHENTICATED;
            case InvalidArgument _, InvalidServiceName _ -> Status.INTERNAL;
            case NoPeersAvailable _,
                    NotFound _,
                    NotReady _,
                    OutcomeUnknown _,
                    Overloaded _,
                    RegistryFault _,
                    StaleGeneration _,
                    Unreachable _ -> Status.UNAVAILABLE;
        };
    }

    /** Treated as transient, because the token or CA file may be mounted later. */
    static Status noClient(RuntimeException error, TagbahnTarget target) {
        return Status.UNAVAILABLE
                .withDescription(
                        "cannot create a registry client to resolve " + target.hosts() + ": " + error.getMessage())
                .withCause(error);
    }

    static Status unknownHosts(TagbahnTarget target) {
        return Status.UNAVAILABLE.withDescription(
                "cannot resolve the host name of any instance of " + target.hosts() + "; check DNS");
    }

    static Status noWeight(TagbahnTarget target) {
        return Status.UNAVAILABLE.withDescription("every live instance of " + target.hosts() + " has weight 0");
    }

    static Status noInstances(TagbahnTarget target) {
        return Status.UNAVAILABLE.withDescription("no live instance of " + target.hosts());
    }
}
