// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.CallFailure;
import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.HostRejected;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class CallFailureTest {

    @Test
    void serializationKeepsTheHostsAndThePause() throws Exception {
        List<Instance> hosts = TestingHosts.hosts(2).stream()
                .map(host -> host.withNamespace(new Namespace("shop")).withMetadata(Map.of("release", "2")))
                .toList();
        Optional<Duration> pause = Optional.of(Duration.ofSeconds(7));

        assertThat(copyOf(new CallOutcomeUnknown("reset", hosts, null)))
                .isInstanceOfSatisfying(
                        CallOutcomeUnknown.class,
                        copy -> assertThat(copy.hosts()).isEqualTo(hosts));
        assertThat(copyOf(new HostRejected("429", pause)))
                .isInstanceOfSatisfying(
                        HostRejected.class,
                        copy -> assertThat(copy.retryAfter()).isEqualTo(pause));
    }

    private static Object copyOf(CallFailure failure) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new ObjectOutputStream(bytes).writeObject(failure);
        return new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray())).readObject();
    }
}
