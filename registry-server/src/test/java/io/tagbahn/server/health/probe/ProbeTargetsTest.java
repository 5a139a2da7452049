// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.health.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.AddressRange;
import io.tagbahn.model.InvalidArgument;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeTargetsTest {

    private static final List<AddressRange> LINK_LOCAL = ranges("169.254.0.0/16", "fe80::/10", "fd00:ec2::254");

    private static List<AddressRange> ranges(String... texts) {
        return Stream.of(texts).map(AddressRange::parse).toList();
    }

    private static boolean may(ProbeTargets targets, String address) throws UnknownHostException {
        return targets.refusal(InetAddress.getByName(address)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "169.254.169.254",
                "169.254.0.1",
                "::ffff:169.254.169.254",
                "64:ff9b::a9fe:a9fe",
                "fe80::1",
                "fd00:ec2::254",
                "0.0.0.0",
                "0.1.2.3",
                "::",
                "224.0.0.1",
                "ff02::1",
                "255.255.255.255",
                "127.0.0.1",
                "127.8.9.10",
                "::1",
                "64:ff9b::7f00:1"
            })
    void internalAddressesAreDenied(String address) throws UnknownHostException {
        assertThat(may(new ProbeTargets(List.of(), LINK_LOCAL, false), address)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "192.168.1.1", "8.8.8.8", "2001:db8::1", "169.253.255.255", "169.255.0.0"})
    void otherAddressesAreAllowed(String address) throws UnknownHostException {
        assertThat(may(new ProbeTargets(List.of(), LINK_LOCAL, false), address)).isTrue();
    }

    @Test
    void denyOverridesAllowAndUnlistedAddressesAreDenied() throws UnknownHostException {
        ProbeTargets targets = new ProbeTargets(ranges("10.0.0.0/8", "127.0.0.1"), ranges("10.1.0.0/17"), false);
        assertThat(may(targets, "10.2.0.1")).isTrue();
        assertThat(may(targets, "10.1.128.0")).isTrue();
        assertThat(may(targets, "10.1.127.255")).isFalse();
        assertThat(may(targets, "11.0.0.1")).isFalse();
        assertThat(may(targets, "2001:db8::1")).isFalse();
        assertThat(may(targets, "127.0.0.1")).isTrue();
        assertThat(may(targets, "127.0.0.2")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10.0.0.0/33", "10.0.0.0/-1", "10.0.0.0/", "10.0.0.0/x", "example.org/8", "::/129"})
    void invalidRangeIsRejected(String text) {
        assertThatThrownBy(() -> AddressRange.parse(text)).isInstanceOf(InvalidArgument.class);
    }
}
