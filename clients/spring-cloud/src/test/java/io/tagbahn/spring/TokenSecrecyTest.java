// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.RegistryClient;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

@Tag("extended")
final class TokenSecrecyTest {

    private static final String SECRET = "marked".repeat(5) + "22";
    private static final String TOKEN = "tgb_abcde23456_" + SECRET;

    @Test
    void tokenIsSentUnencryptedOnlyIfTlsIsExplicitlyOff() throws IOException {
        assertThat(sentWith("tagbahn.enabled=true", "could read the token")).isEmpty();
        assertThat(sentWith("tagbahn.tls.enabled=false", "timed out")).contains(TOKEN);
    }

    /** Returns what a client sends to a silent socket on this machine's network interface. */
    private String sentWith(String property, String failure) throws IOException {
        InetAddress external = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst()
                .orElseThrow();
        try (ServerSocket server = new ServerSocket(0, 50, external)) {
            server.setSoTimeout((int) PATIENCE.toMillis());
            String address = external.getHostAddress() + ":" + server.getLocalPort();
            try (ConfigurableApplicationContext context = start(
                    "tagbahn.registries=" + address, "tagbahn.token=" + TOKEN, "tagbahn.read-timeout=3s", property)) {
                assertThatThrownBy(context.getBean(RegistryClient.class)::members)
                        .hasMessageContaining(failure);
            }
            try (Socket client = server.accept()) {
                return new String(client.getInputStream().readAllBytes(), ISO_8859_1);
            }
        }
    }

    @Test
    void actuatorHidesTheTokenEvenIfItShowsValues() {
        try (ConfigurableApplicationContext context = start()) {
            Sanitizer sanitizer = new Sanitizer(List.of(context.getBean(SanitizingFunction.class)));
            assertThat(sanitizer.sanitize(new SanitizableData(null, "tagbahn.token", TOKEN), true))
                    .isEqualTo(SanitizableData.SANITIZED_VALUE);
            assertThat(sanitizer.sanitize(new SanitizableData(null, "tagbahn.caller", "shop"), true))
                    .isEqualTo("shop");
        }
    }

    @Test
    void misplacedTokenIsNotPrinted() {
        for (String property : List.of("token-file", "tls.authorities", "registries", "namespace")) {
            assertThatThrownBy(() -> start("tagbahn." + property + "=" + TOKEN))
                    .satisfies(error -> assertThat(Stream.iterate(error, Objects::nonNull, Throwable::getCause))
                            .noneMatch(cause -> cause.toString().contains(SECRET)));
        }
    }

    private static ConfigurableApplicationContext start(String... properties) {
        return new SpringApplicationBuilder(TagbahnAutoConfiguration.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(properties)
                .run();
    }
}
