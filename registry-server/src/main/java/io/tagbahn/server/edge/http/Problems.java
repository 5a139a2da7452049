// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** What went wrong, as HTTP tells it: a problem in JSON (RFC 9457), with what the caller can decide by. */
public final class Problems {

    static final String TYPE = "application/problem+json";

    private static final String TYPES = "urn:tagbahn:problem:";

    private Problems() {}

    /**
     * A problem.
     *
     * @param name the end of its type
     * @param field at fault
     * @param signal what a rejected caller should do
     * @param current the newest generation that is known
     */
    record Problem(
            int status,
            String name,
            String title,
            String detail,
            Optional<String> field,
            Optional<Signal> signal,
            Optional<Duration> retryAfter,
            OptionalLong current) {

        static Problem of(int status, String name, String title, String detail) {
            return new Problem(
                    status,
                    name,
                    title,
                    detail,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    OptionalLong.empty());
        }

        Problem at(String newField) {
            return new Problem(status, name, title, detail, Optional.of(newField), signal, retryAfter, current);
        }

        Problem signalling(Signal newSignal, Optional<Duration> wait) {
            return new Problem(status, name, title, detail, field, Optional.of(newSignal), wait, current);
        }

        Problem after(Optional<Duration> wait) {
            return new Problem(status, name, title, detail, field, signal, wait, current);
        }

        Problem known(long generation) {
            return new Problem(status, name, title, detail, field, signal, retryAfter, OptionalLong.of(generation));
        }

        WebResponse response() {
            return response(Map.of());
        }

        WebResponse response(Map<String, String> more) {
            Map<String, String> headers = new LinkedHashMap<>(more);
            headers.put("cache-control", "no-store");
            // Whole seconds are all that the header knows: no sooner than was said.
            retryAfter.ifPresent(wait -> headers.put("retry-after", String.valueOf((wait.toMillis() + 999) / 1_000)));
            if (status == 401) {
                headers.put("www-authenticate", "Bearer realm=\"tagbahn\"");
            }
            return new WebResponse(status, TYPE, Json.bytes(this::write), headers);
        }

        private void write(JsonGenerator json) throws IOException {
            json.writeStartObject();
            json.writeStringField("type", TYPES + name);
            json.writeStringField("title", title);
            json.writeNumberField("status", status);
            json.writeStringField("detail", detail);
            if (field.isPresent()) {
                json.writeStringField("field", field.get());
            }
            if (signal.isPresent()) {
                json.writeStringField("signal", signal.get().name());
            }
            if (retryAfter.isPresent()) {
                json.writeNumberField("retryAfterMillis", retryAfter.get().toMillis());
            }
            if (current.isPresent()) {
                json.writeNumberField("current", current.getAsLong());
            }
            json.writeEndObject();
        }
    }

    /** The one place where errors of the registry get their status. */
    static Problem of(RegistryException error) {
        String detail = String.valueOf(error.getMessage());
        if (error instanceof InvalidArgument e) {
            return Problem.of(400, "invalid-argument", "A value is not allowed", e.reason())
                    .at(field(e.field()));
        } else if (error instanceof InvalidServiceName) {
            return Problem.of(400, "invalid-service-name", "The service name is not allowed", detail)
                    .at("service");
        } else if (error instanceof NoPeersAvailable) {
            return Problem.of(404, "no-peers-available", "There is no live instance", detail);
        } else if (error instanceof NotFound) {
            return Problem.of(404, "not-found", "There is no such thing", detail);
        } else if (error instanceof StaleGeneration e) {
            return Problem.of(409, "stale-generation", "A newer registration is known", detail)
                    .known(e.current());
        } else if (error instanceof NotReady e) {
            return Problem.of(503, "not-ready", "The node can't answer yet, or no longer", detail)
                    .after(Optional.of(e.retryAfter().orElse(Duration.ofSeconds(1))));
        } else if (error instanceof Overloaded e) {
            return overloaded(e, detail);
        } else if (error instanceof Unauthorized e) {
            return switch (e.reason()) {
                case NO_TOKEN -> Problem.of(401, "unauthorized", "A token is needed", detail);
                case BAD_TOKEN -> Problem.of(401, "bad-token", "The token is none that holds", detail);
                case NOT_ALLOWED -> Problem.of(403, "forbidden", "The token does not allow this", detail);
            };
        } else if (error instanceof Unreachable) {
            return Problem.of(503, "unreachable", "A node that is needed can't be reached", detail)
                    .after(Optional.of(Duration.ofSeconds(1)));
        } else if (error instanceof OutcomeUnknown) {
            return Problem.of(504, "outcome-unknown", "It is not known whether it was done", detail);
        }
        return failed();
    }

    /** The front door's names of fields are those of its records; here the bodies and parameters have their own. */
    private static String field(String name) {
        String own = name.startsWith("target.") ? name.substring("target.".length()) : name;
        own = own.startsWith("instance.") ? own.substring("instance.".length()) : own;
        return own.startsWith("serviceTags") ? "tags" + own.substring("serviceTags".length()) : own;
    }

    private static Problem overloaded(Overloaded e, String detail) {
        return switch (e.signal()) {
            case TRY_ELSEWHERE ->
                Problem.of(503, "overloaded", "This node is busy, another may not be", detail)
                        .signalling(e.signal(), e.retryAfter());
            case RETRY_AFTER ->
                Problem.of(429, "overloaded", "The registry is busy", detail)
                        .signalling(e.signal(), Optional.of(e.retryAfter().orElse(Duration.ofSeconds(1))));
            case STOP ->
                Problem.of(503, "overloaded", "Asking again will not help", detail)
                        .signalling(e.signal(), Optional.empty());
        };
    }

    static Problem failed() {
        return Problem.of(500, "failed", "The node has failed", "the node's log says more");
    }

    static Problem noPath(String path) {
        return Problem.of(
                404,
                "no-such-path",
                "There is no such path",
                "nothing is at " + path + "; a slash within an id or an IRI is written %2F. All paths are in"
                        + " /v1/openapi.json");
    }

    static Problem noMethod(String method, String path) {
        return Problem.of(405, "method-not-allowed", "The path has no such method", method + " is nothing for " + path);
    }

    static Problem misdirected(String host) {
        return Problem.of(
                421,
                "misdirected",
                "The request is meant for something else",
                "this port is for its own machine alone, which '" + host
                        + "' is no name of: ask localhost or an address, or have http.listen name another address");
    }

    static Problem tooLarge(long most) {
        return Problem.of(413, "body-too-large", "The body is too large", "at most " + most + " bytes are taken");
    }

    static Problem badType(String type, String wanted) {
        return Problem.of(
                        415,
                        "unsupported-media-type",
                        "The body's type is not taken",
                        (type.isEmpty() ? "no type" : "'" + type + "'") + " is not " + wanted)
                .at("content-type");
    }

    /** For those to whom it is no problem that nobody was found: gives this instead, and leaves other errors as they are. */
    public static <T> Function<Throwable, T> whereNoPeers(T none) {
        return error -> {
            Throwable cause = error.getCause() == null ? error : error.getCause();
            if (cause instanceof NoPeersAvailable) {
                return none;
            }
            throw new CompletionException(cause);
        };
    }
}
