// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Unreachable;
import org.junit.jupiter.api.Test;

class SharedRegistriesTest {

    @Test
    void channelsShareOneClientThatClosesWithTheLastChannel() {
        SharedRegistries shared = new SharedRegistries(address -> RegistryClient.connect(address));
        TagbahnNameResolver.Loan first = shared.borrow("127.0.0.1:1");
        TagbahnNameResolver.Loan second = shared.borrow("127.0.0.1:1");
        TagbahnNameResolver.Loan other = shared.borrow("127.0.0.1:2");
        RegistryClient client = first.client();
        assertThat(second.client()).isSameAs(client);
        assertThat(other.client()).isNotSameAs(client);

        first.close();
        assertThat(shared.open()).isEqualTo(2);
        second.close();
        other.close();
        assertThat(shared.open()).isZero();
        assertThatThrownBy(client::status).isInstanceOf(Unreachable.class).hasMessageContaining("closed");
    }
}
