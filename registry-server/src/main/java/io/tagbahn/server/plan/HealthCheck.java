// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import static io.tagbahn.server.plan.YamlText.map;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes Docker's health checks for the image's containers. They use bash, because the image has no curl and a JVM costs too much. */
final class HealthCheck {

    /** A lookup counts as a person's, so that it blocks no drain. */
    private static final String FUNCTION = """
            expect() {
              exec 3<>"/dev/tcp/$1/$2" &&
                printf 'GET %s HTTP/1.1\\r\\nHost: localhost\\r\\nTagbahn-Caller-Kind: person\\r\\nConnection: close\\r\\n\\r\\n' "$3" >&3 &&
                grep -qF "$4" <&3
            }
            """;

    /** A GET request, and text that its response must contain. */
    record Probe(String host, int port, String path, String expected) {

        static Probe ofLocalPort(int port, String path) {
            return new Probe("127.0.0.1", port, path, "HTTP/1.1 200");
        }

        private String command() {
            return "expect " + host + " " + port + " " + path + " '" + expected + "'";
        }
    }

    private HealthCheck() {}

    /** Returns a check that passes if all the probes do. Swarm replaces a container that fails it, so it tolerates a minute of failures. */
    static Map<String, Object> of(List<Probe> probes) {
        String script = FUNCTION + probes.stream().map(Probe::command).collect(Collectors.joining(" &&\n", "", "\n"));
        return map(
                "test", List.of("CMD", "bash", "-c", Variables.escapeText(script)),
                "interval", "5s",
                "timeout", "10s",
                "retries", 12,
                "start_period", "5m");
    }
}
