// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.server.edge.dns.DnsTerms;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsSettingsTest {

    private static DnsTerms config(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(Map.of("dns.listen", "127.0.0.1:8600"));
        all.putAll(more);
        return NodeConfig.parse(all).dns().orElseThrow();
    }

    @Test
    void isOffUnlessAnAddressIsGiven() {
        assertThat(NodeConfig.defaults().dns()).isEmpty();
        assertThat(NodeConfig.parse(Map.of("dns.listen", "off")).dns()).isEmpty();
    }

    @Test
    void defaultsAreTheDocumentedOnes() {
        DnsTerms config = config(Map.of());

        assertThat(config.listen().getPort()).isEqualTo(8600);
        assertThat(config.domain()).isEqualTo("tagbahn.");
        assertThat(config.ttl()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.negativeTtl()).isEqualTo(Duration.ofSeconds(3));
        assertThat(config.concepts()).isEmpty();
        assertThat(config.udpBytesMax()).isEqualTo(1_232);
        assertThat(config.connectionsMax()).isEqualTo(1_024);
        assertThat(config.idle()).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void conceptsAreSplitAtCommasOrSpacesButNotInsideAnIri() {
        assertThat(config(Map.of("dns.concepts", " a=urn:x:1,2 , b=urn:y?a,b=c c=urn:z "))
                        .concepts())
                .isEqualTo(Map.of("a", "urn:x:1,2", "b", "urn:y?a,b=c", "c", "urn:z"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "dns.listen     | everywhere",
                "dns.listen     | 127.0.0.1:70000",
                "dns.domain     | a..b",
                "dns.domain     | -a.",
                "dns.domain     | a b",
                "dns.domain     | .",
                "dns.ttl        | 1500ms",
                "dns.negative-ttl | 0s",
                "dns.negative-ttl | 1500ms",
                "dns.udp-bytes  | 511",
                "dns.udp-bytes  | 4097",
                "dns.concepts   | label",
                "dns.concepts   | a.b=urn:x",
                "dns.concepts   | -a=urn:x",
                "dns.concepts   | a=not an iri",
                "dns.concepts   | a=urn:x, A=urn:y",
                "dns.connections | 0",
            })
    void invalidValueIsRejectedWithItsKey(String key, String value) {
        assertThatThrownBy(() -> config(Map.of(key, value)))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining(key);
    }

    /** DNS clients cannot present a token. */
    @Test
    void listeningBeyondLoopbackRequiresAnonymousReads() {
        assertThatThrownBy(() -> config(Map.of("dns.listen", "0.0.0.0:8600")))
                .isInstanceOf(InvalidConfig.class)
                .hasMessageContaining("access.anonymous=read");
        assertThatThrownBy(() -> config(Map.of("access.mode", "tokens"))).isInstanceOf(InvalidConfig.class);

        assertThat(config(Map.of("dns.listen", "0.0.0.0:8600", "access.anonymous", "read"))
                        .listen()
                        .getPort())
                .isEqualTo(8600);
        assertThat(config(Map.of("dns.listen", "0.0.0.0:8600", "access.mode", "open"))
                        .listen()
                        .getPort())
                .isEqualTo(8600);
    }
}
