// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Unreachable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedRegistriesTest {

    @Test
    void channelsShareOneClientThatClosesWithTheLastChannel() {
        List<RegistryClient> clients = new ArrayList<>();
        SharedRegistries shared = new SharedRegistries(address -> {
            RegistryClient client = RegistryClient.connect(address);
            clients.add(client);
            return client;
        });
        TagbahnNameResolver.Loan first = shared.borrow("127.0.0.1:1");
        TagbahnNameResolver.Loan second = shared.borrow("127.0.0.1:1");
        TagbahnNameResolver.Loan other = shared.borrow("127.0.0.1:2");
        assertThat(clients).hasSize(2);

        first.close();
        assertThat(shared.open()).isEqualTo(2);
        second.close();
        other.close();
        assertThat(shared.open()).isZero();
        assertThatThrownBy(clients.get(0)::status)
                .isInstanceOf(Unreachable.class)
                .hasMessageContaining("closed");
    }
}
