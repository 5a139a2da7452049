// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.tagbahn.client.calls.CallRejected;
import io.tagbahn.client.calls.DeadlineExceeded;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.router.MemoryExhausted;
import io.tagbahn.router.RateLimited;
import io.tagbahn.router.TooManyTargets;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/** A response of the router itself: an RFC 9457 problem, or a status for gRPC clients. */
final class Refusal extends RuntimeException {

    private final int status;
    private final long retryAfterSeconds;

    Refusal(int status, String detail) {
        this(status, detail, 0);
    }

    private Refusal(int status, String detail, long retryAfterSeconds) {
        super(detail, null, false, false);
        this.status = status;
        this.retryAfterSeconds = retryAfterSeconds;
    }

    static Refusal timeout() {
        return new Refusal(504, "no response from the instance within the timeout");
    }

    static Refusal memoryExhausted() {
        return of(new MemoryExhausted(), Optional.empty());
    }

    static Refusal badGateway() {
        return new Refusal(502, "no valid response from the instance");
    }

    /** Like {@link #of}, without the failure's message, which may name an instance, a node or a query. */
    static Refusal forOutsiders(Throwable failure) {
        Refusal refusal = of(failure, Optional.empty());
        if (failure instanceof Refusal || failure.getCause() instanceof Refusal) {
            return refusal;
        }
        return switch (refusal.status) {
            case 400 -> refusal.saying("the request cannot be routed");
            case 429 -> refusal.saying("the rate limit is exceeded");
            case 503 -> refusal.saying("no instance can take the request");
            case 504 -> timeout();
            default -> badGateway();
        };
    }

    private Refusal saying(String detail) {
        return new Refusal(status, detail, retryAfterSeconds);
    }

    /** Maps the failure of a call. */
    static Refusal of(Throwable failure, Optional<RegistryException> registryError) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof Refusal refusal) {
            return refusal;
        }
        if (failure.getCause() instanceof Refusal refusal) {
            return refusal;
        }
        if (failure instanceof RateLimited limited) {
            return new Refusal(429, message, limited.retryAfter().minusNanos(1).toSeconds() + 1);
        }
        if (failure instanceof InvalidArgument || failure instanceof IllegalArgumentException) {
            return new Refusal(400, message);
        }
        boolean isSelectionFailed = failure instanceof NotSent && failure.getCause() instanceof RegistryException;
        if (failure instanceof NoHosts || failure instanceof DeadlineExceeded || isSelectionFailed) {
            int status = failure instanceof DeadlineExceeded ? 504 : 503;
            return new Refusal(
                    status, message + registryError.map(Refusal::reason).orElse(""));
        }
        if (failure instanceof CallRejected
                || failure instanceof TooManyTargets
                || failure instanceof MemoryExhausted) {
            return new Refusal(503, message, 1);
        }
        if (failure instanceof RegistryException error) {
            return new Refusal(503, "cannot list the rows" + reason(error));
        }
        if (failure instanceof NotSent) {
            return new Refusal(503, "cannot connect to any instance");
        }
        return failure.getCause() instanceof TimeoutException ? timeout() : badGateway();
    }

    private static String reason(RegistryException error) {
        if (error instanceof InvalidArgument invalid) {
            return ": " + invalid.reason();
        }
        if (error instanceof NotFound) {
            return ": the namespace does not exist";
        }
        return error instanceof Unauthorized ? ": the router's token may not read it" : ": the registry is unavailable";
    }

    int status() {
        return status;
    }

    Future<Void> send(HttpServerResponse response, boolean grpc) {
        DateHeader.addIfAbsent(response);
        if (retryAfterSeconds > 0) {
            response.putHeader("Retry-After", Long.toString(retryAfterSeconds));
        }
        if (status == 405) {
            response.putHeader(HttpHeaders.ALLOW, "GET, HEAD");
        }
        String detail = String.valueOf(getMessage());
        if (grpc) {
            describeForGrpc(response.putHeader(HttpHeaders.CONTENT_TYPE, "application/grpc")
                    .headers());
            return response.end();
        }
        response.setStatusCode(status)
                .setStatusMessage(HttpResponseStatus.valueOf(status).reasonPhrase());
        if (status == 204) {
            return response.end();
        }
        response.putHeader(HttpHeaders.CONTENT_TYPE, "application/problem+json");
        return response.end(JsonObject.of("status", status, "title", response.getStatusMessage(), "detail", detail)
                        .encode()
                + "\n");
    }

    /** Adds the gRPC status to the headers, or to the trailers of a response that has started. */
    void describeForGrpc(MultiMap fields) {
        fields.set("grpc-status", grpcStatus())
                .set(
                        "grpc-message",
                        ProxyHeaders.printable(String.valueOf(getMessage()).replace("%", "%25")));
    }

    private String grpcStatus() {
        return switch (status) {
            case 400, 431 -> "3"; // INVALID_ARGUMENT
            case 404 -> "12"; // UNIMPLEMENTED
            case 429 -> "8"; // RESOURCE_EXHAUSTED
            case 504 -> "4"; // DEADLINE_EXCEEDED
            default -> "14"; // UNAVAILABLE
        };
    }
}
