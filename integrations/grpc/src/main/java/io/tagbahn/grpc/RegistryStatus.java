// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.Status;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;

/**
 * What calls fail with where the registry does not tell who to call.
 *
 * <p>Everything that may pass is UNAVAILABLE, so that calls that wait for readiness wait. What the registry holds against
 * the question is INTERNAL: gRPC reserves INVALID_ARGUMENT and NOT_FOUND for what servers say.
 */
final class RegistryStatus {

    private RegistryStatus() {}

    static Status of(RegistryException error, TagbahnTarget target) {
        return code(error)
                .withDescription("the registry was asked for " + target.hosts() + ": " + error.getMessage())
                .withCause(error);
    }

    private static Status code(RegistryException error) {
        if (error instanceof Unauthorized unauthorized) {
            return unauthorized.reason() == Unauthorized.Reason.NOT_ALLOWED
                    ? Status.PERMISSION_DENIED
                    : Status.UNAUTHENTICATED;
        }
        return error instanceof InvalidArgument || error instanceof InvalidServiceName
                ? Status.INTERNAL
                : Status.UNAVAILABLE;
    }

    /** It may pass: a file of the token or of the authorities may be mounted later. */
    static Status noClient(RuntimeException error, TagbahnTarget target) {
        return Status.UNAVAILABLE
                .withDescription(
                        "there is no client to ask the registry for " + target.hosts() + ": " + error.getMessage())
                .withCause(error);
    }

    static Status nobody(TagbahnTarget target) {
        return Status.UNAVAILABLE.withDescription("there is no live instance of " + target.hosts());
    }
}
