// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Host;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HostAddressesTest {

    private long nanos;
    private int lookups;
    private Future<List<InetSocketAddress>> answer = answer("10.0.0.1", "fd00::1", "10.0.0.2");
    private final HostAddresses addresses = new HostAddresses(
            host -> {
                lookups++;
                return answer;
            },
            () -> nanos);

    private static InetAddress address(String text) {
        return Host.parse(text).address().orElseThrow();
    }

    private static Future<List<InetSocketAddress>> answer(String... found) {
        return Future.succeededFuture(Stream.of(found)
                .map(text -> new InetSocketAddress(address(text), 0))
                .toList());
    }

    private List<String> dialled() {
        return IntStream.range(0, 4)
                .mapToObj(i ->
                        addresses.next("web").map(InetAddress::getHostAddress).orElse("web"))
                .toList();
    }

    @Test
    void addressesOfOneFamilyTakeTurnsUnlessTheyHaveFailed() {
        assertThat(dialled()).containsOnly("10.0.0.1", "10.0.0.2");

        addresses.failed("web", address("10.0.0.1"));
        assertThat(dialled()).containsOnly("10.0.0.2");

        nanos += HostAddresses.PAUSE_AFTER_FAILURE.toNanos() + 1;
        assertThat(dialled()).containsOnly("10.0.0.1", "10.0.0.2");

        addresses.failed("web", address("10.0.0.1"));
        addresses.failed("web", address("10.0.0.2"));
        assertThat(dialled()).containsOnly("10.0.0.1", "10.0.0.2");
    }

    @Test
    void theNameIsDialledIfItsAddressesAreStaleOrOnlyOne() {
        assertThat(dialled()).doesNotContain("web");

        answer = Future.failedFuture("no response");
        nanos += HostAddresses.EXPIRY.toNanos() + 1;
        assertThat(dialled()).containsOnly("web");

        answer = answer("10.0.0.3");
        nanos += HostAddresses.REFRESH.toNanos();
        assertThat(dialled()).containsOnly("web");
        assertThat(lookups).isEqualTo(3);
    }

    @Test
    void theLeastRecentlyUsedNameIsForgotten() {
        IntStream.rangeClosed(0, HostAddresses.NAMES_MAX).forEach(i -> addresses.next("web-" + i));
        lookups = 0;

        addresses.next("web-1");
        assertThat(lookups).isZero();
        addresses.next("web-0");
        assertThat(lookups).isOne();
    }
}
