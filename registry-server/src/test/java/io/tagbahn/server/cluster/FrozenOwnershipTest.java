// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.cluster.view.ClusterView;
import io.tagbahn.server.ring.Placement;
import io.tagbahn.server.ring.Ring;
import io.tagbahn.server.ring.RingMember;
import io.tagbahn.server.store.Buckets;
import io.tagbahn.server.store.ContentHash;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Pins the values that nodes of protocol version 1 compute independently and must agree on: ownership and anti-entropy
 * hashes. A change that fails this test needs a new protocol version (docs/architecture.md), because older nodes would
 * look for data on the wrong nodes.
 */
class FrozenOwnershipTest {

    private static final String FROZEN = "worked-out-alike-1.txt";

    private static List<String> workedOut() {
        List<String> lines = new ArrayList<>();
        Ring plain = Ring.of(List.of(member("a", "", 100), member("b", "", 100), member("c", "", 50)));
        Ring zoned = Ring.of(List.of(
                member("node-1", "east", 100),
                member("node-2", "east", 100),
                member("node-3", "west", 100),
                member("node-4", "west", 300),
                member("nöde-5", "", 100)));
        for (Ring ring : List.of(plain, zoned)) {
            lines.add("ring " + Long.toHexString(ClusterView.hashOf(ring)));
            Placement three = new Placement(ring, 3);
            long all = 0;
            for (int i = 0; i < 1_000; i++) {
                all = ContentHash.mixed(all, ContentHash.of(String.join(",", three.owners("urn:tag:" + i))));
            }
            lines.add("owners of 1000 tags " + Long.toHexString(all));
            for (String key : List.of("books", "http://example.org/Obra", "books/10.0.0.1:8080", "ä")) {
                lines.add("owners of " + key + " " + String.join(",", three.owners(key)));
            }
        }
        Instance one = Instance.of(new ServiceName("books"), HostPort.parse("10.0.0.1:8080"));
        Instance full = Instance.of(new ServiceName("films"), HostPort.parse("host.example.org:1"))
                .withId(new InstanceId("film-ä"))
                .withNamedPorts(Map.of("admin", 9_000, "debug", 9_001))
                .withLocality(new Locality(Optional.of("n"), Optional.of("z"), Optional.empty()))
                .withWeight(7)
                .withMetadata(Map.of("version", "1", "empty", ""))
                .withStatus(InstanceStatus.DRAINING);
        Instance checked =
                one.withCheck(HealthCheck.of(new HealthProbe.Http("/ready", "")).every(Duration.ofSeconds(5)));
        for (Instance instance : List.of(one, full, checked)) {
            lines.add("instance " + Long.toHexString(ContentHash.of(instance)));
            lines.add("registration "
                    + Long.toHexString(ContentHash.of(instance, List.of("books", "http://example.org/Obra"))));
            lines.add("bucket " + Buckets.of(instance.id()));
        }
        return lines;
    }

    private static RingMember member(String id, String zone, int weight) {
        return new RingMember(id, zone.isEmpty() ? Optional.empty() : Optional.of(zone), weight);
    }

    @Test
    void ownersAndHashesAreUnchanged() throws IOException {
        try (InputStream in = Objects.requireNonNull(FrozenOwnershipTest.class.getResourceAsStream(FROZEN), FROZEN)) {
            List<String> frozen = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
            assertThat(workedOut()).containsExactlyElementsOf(frozen);
        }
    }
}
