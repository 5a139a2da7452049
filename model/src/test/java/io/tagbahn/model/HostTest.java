// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostTest {

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "10.0.100.1", "255.255.255.255"})
    void dottedQuadIsAnAddress(String text) {
        assertThat(Host.parse(text).address().orElseThrow().getHostAddress()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1.2.3",
                "1.2.3.",
                ".1.2.3",
                "1..2.3",
                "1.2.3.4.5",
                "1.2.3.04",
                "00.2.3.4",
                "1.2.3.256",
                "1.2.3.4294967297"
            })
    void malformedDottedQuadIsRejected(String text) {
        assertThatThrownBy(() -> Host.parse(text)).isInstanceOf(InvalidArgument.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.5", "[::1]", "[2001:db8::5]", "[::ffff:10.0.0.5]"})
    void socketAddressHasTheIpAddressAndThePort(String host) {
        assertThat(HostPort.parse(host + ":8080").socketAddress())
                .isEqualTo(new InetSocketAddress(InetAddress.ofLiteral(host), 8080));
    }

    @Test
    void socketAddressOfANameIsResolvedAndKeepsTheNameForTls() {
        InetSocketAddress address = HostPort.parse("localhost:8080").socketAddress();

        assertThat(address.getAddress().isLoopbackAddress()).isTrue();
        assertThat(address.getHostString()).isEqualTo("localhost");
    }

    @Test
    void hostNameMayStartLikeADottedQuad() {
        assertThat(Host.parse("1.2.3.4.example").address()).isEmpty();
    }
}
