// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Signal;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

final class ProblemsTest {

    /** An error and its expected HTTP response. */
    record Told(RegistryException error, int status, String type, String retryAfter) {}

    static List<Told> all() {
        return List.of(
                new Told(new InvalidArgument("f", "r"), 400, "invalid-argument", ""),
                new Told(new InvalidServiceName("r", "n"), 400, "invalid-service-name", ""),
                new Told(new NoPeersAvailable("m", "n"), 404, "no-peers-available", ""),
                new Told(new NotFound("m"), 404, "not-found", ""),
                new Told(new StaleGeneration("m", 7), 409, "stale-generation", ""),
                new Told(new NotReady("m", Optional.of(Duration.ofMillis(1_200))), 503, "not-ready", "2"),
                new Told(new NotReady("m", Optional.empty()), 503, "not-ready", "1"),
                new Told(
                        new Overloaded("m", Signal.RETRY_AFTER, Optional.of(Duration.ofMillis(100))),
                        429,
                        "overloaded",
                        "1"),
                new Told(new Overloaded("m", Signal.TRY_ELSEWHERE, Optional.empty()), 503, "overloaded", ""),
                new Told(new Overloaded("m", Signal.STOP, Optional.empty()), 503, "overloaded", ""),
                new Told(new Unauthorized(Unauthorized.Reason.NO_TOKEN, "m"), 401, "unauthorized", ""),
                new Told(new Unauthorized(Unauthorized.Reason.BAD_TOKEN, "m"), 401, "bad-token", ""),
                new Told(new Unauthorized("m"), 403, "forbidden", ""),
                new Told(new Unreachable("m"), 503, "unreachable", "1"),
                new Told(new OutcomeUnknown("m"), 504, "outcome-unknown", ""),
                new Told(new RegistryFault("secret"), 500, "failed", ""));
    }

    private static JsonNode json(WebResponse response) {
        return new ObjectMapper()
                .readTree(StandardCharsets.UTF_8.decode(response.body()).toString());
    }

    @ParameterizedTest
    @MethodSource("all")
    void eachErrorHasItsStatusAndSaysWhatToDo(Told told) {
        WebResponse response = Problems.of(told.error()).response();
        JsonNode problem = json(response);

        assertThat(response.status()).isEqualTo(told.status());
        assertThat(response.contentType()).isEqualTo("application/problem+json");
        assertThat(problem.get("status").asInt()).isEqualTo(told.status());
        assertThat(problem.get("type").asString()).isEqualTo("urn:tagbahn:problem:" + told.type());
        assertThat(response.headers().getOrDefault("retry-after", "")).isEqualTo(told.retryAfter());
        assertThat(response.headers().containsKey("www-authenticate")).isEqualTo(told.status() == 401);
        assertThat(problem.path("detail").asString()).isNotEmpty().doesNotContain("secret");
        if (told.error() instanceof Overloaded overloaded) {
            assertThat(problem.get("signal").asString())
                    .isEqualTo(overloaded.signal().name());
        }
    }

    @Test
    void everyErrorTypeIsMapped() {
        Set<Class<?>> told = new HashSet<>();
        all().forEach(each -> told.add(each.error().getClass()));
        assertThat(told).containsExactlyInAnyOrder(RegistryException.class.getPermittedSubclasses());
        assertThat(Arrays.stream(Signal.values())).hasSize(3);
    }

    @Test
    void fieldsHaveTheNamesOfBodiesAndParameters() {
        assertThat(json(Problems.of(new InvalidArgument("target.serviceTags[3]", "r"))
                                .response())
                        .get("field")
                        .asString())
                .isEqualTo("tags[3]");
        assertThat(json(Problems.of(new InvalidArgument("instance.host", "r")).response())
                        .get("field")
                        .asString())
                .isEqualTo("host");
        assertThat(json(Problems.of(new StaleGeneration("m", 7)).response())
                        .get("current")
                        .asLong())
                .isEqualTo(7);
    }
}
