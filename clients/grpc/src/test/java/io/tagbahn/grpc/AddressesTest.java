// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AddressesTest {

    /** With {@code pick_first}, the default policy, a channel sends all its calls to the first address. */
    @Test
    void instanceComesFirstInItsShareOfTheChannels() {
        List<Instance> instances = List.of(instance(9001, 95), instance(9002, 95), instance(9003, 10));

        assertThat(IntStream.range(0, 10_000)
                        .mapToObj(seed -> new Addresses("grpc", seed, InetAddress::getAllByName).of(instances))
                        .map(found -> found.groups().get(0).getAttributes().get(TagbahnAttributes.WEIGHT))
                        .filter(Integer.valueOf(10)::equals)
                        .count())
                .isBetween(400L, 600L);
    }

    private static Instance instance(int port, int weight) {
        return Instance.of(new ServiceName("books"), HostPort.parse("127.0.0.1:" + port))
                .withWeight(weight);
    }
}
