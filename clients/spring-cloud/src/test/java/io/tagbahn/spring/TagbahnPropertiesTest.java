// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class TagbahnPropertiesTest {

    private static TagbahnProperties bound(Map<String, String> given) {
        return new Binder(new MapConfigurationPropertySource(given)).bindOrCreate("tagbahn", TagbahnProperties.class);
    }

    private static Throwable root(Throwable error) {
        Throwable cause = error.getCause();
        return cause == null ? error : root(cause);
    }

    @Test
    void defaultsToALocalNode() {
        TagbahnProperties defaults = bound(Map.of());
        assertThat(defaults.enabled()).isTrue();
        assertThat(defaults.registration().drain()).isEqualTo(Duration.ofSeconds(5));
        RegistryClientConfig config = TagbahnAutoConfiguration.config(defaults, "shop");
        assertThat(config.registries()).containsExactly(RegistryClientConfig.REGISTRY_DEFAULT);
        assertThat(config.caller()).contains("shop");
        assertThat(config.tls()).isEmpty();
    }

    @Test
    void readTimeoutReachesTheClient() {
        assertThat(TagbahnAutoConfiguration.config(bound(Map.of()), "shop").call())
                .isEqualTo(RegistryClientConfig.defaults().call());
        TagbahnProperties patient = bound(Map.of("tagbahn.read-timeout", "3s"));
        assertThat(TagbahnAutoConfiguration.config(patient, "shop").call().readTimeout())
                .hasSeconds(3);
        assertThatThrownBy(() -> bound(Map.of("tagbahn.read-timeout", "0s")))
                .hasRootCauseMessage("tagbahn.read-timeout must be between 1ms and 10m, got 0ms");
    }

    @Test
    void theCallerIsTheRegisteredService() {
        TagbahnProperties properties = bound(Map.of("tagbahn.registration.service-name", "checkout"));
        assertThat(TagbahnAutoConfiguration.config(properties, "shop").caller()).contains("checkout");
    }

    @Test
    void propertiesAreMappedToTheClient() {
        RegistryClientConfig config = TagbahnAutoConfiguration.config(
                bound(Map.of(
                        "tagbahn.registries", "10.0.0.1:21300,[::1]:21301",
                        "tagbahn.caller", "someone",
                        "tagbahn.namespace", "staging",
                        "tagbahn.fallback", "false",
                        "tagbahn.locality.zone", "z1",
                        "tagbahn.registration.lease", "10s",
                        "tagbahn.registration.close-timeout", "1s",
                        "tagbahn.tls.enabled", "true",
                        "tagbahn.tls.authorities", "ca.pem")),
                "shop");
        assertThat(config.registries())
                .containsExactly(HostPort.parse("10.0.0.1:21300"), HostPort.parse("[::1]:21301"));
        assertThat(config.caller()).contains("someone");
        assertThat(config.namespace()).contains(new Namespace("staging"));
        assertThat(config.fallback()).isFalse();
        assertThat(config.nodes().here())
                .isEqualTo(new Locality(Optional.empty(), Optional.of("z1"), Optional.empty()));
        assertThat(config.lease().duration()).isEqualTo(Duration.ofSeconds(10));
        assertThat(config.lease().closeTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.tls().orElseThrow().authorities()).contains(Path.of("ca.pem"));
    }

    @Test
    void anyTlsFileEnablesEncryption() {
        assertThat(tls(Map.of("tagbahn.tls.enabled", "true"))).contains(TlsConfig.defaults());
        assertThat(tls(Map.of("tagbahn.tls.authorities", "ca.pem"))).contains(TlsConfig.trusting(Path.of("ca.pem")));
        assertThat(tls(Map.of("tagbahn.tls.certificate", "own.pem", "tagbahn.tls.key", "own.key")))
                .contains(TlsConfig.defaults().withCertificate(Path.of("own.pem"), Path.of("own.key")));
        assertThatThrownBy(() -> tls(Map.of("tagbahn.tls.key", "own.key")))
                .hasMessageContaining("must be set together");
    }

    private static Optional<TlsConfig> tls(Map<String, String> given) {
        return TagbahnAutoConfiguration.config(bound(given), "shop").tls();
    }

    @Test
    void emptyPlaceholderCountsAsUnset() {
        TagbahnProperties empty = bound(Map.of(
                "tagbahn.token", "",
                "tagbahn.token-file", "",
                "tagbahn.caller", "",
                "tagbahn.locality.zone", "",
                "tagbahn.registration.service-name", "",
                "tagbahn.registration.instance-id", "",
                "tagbahn.registration.host", ""));

        assertThat(empty.token()).isNull();
        assertThat(empty.tokenFile()).isNull();
        assertThat(TagbahnAutoConfiguration.config(empty, "shop").caller()).contains("shop");
        assertThat(new RegistrationSource(empty, "shop", false, () -> "10.0.0.1")
                        .registration(Optional.of(80), Optional.empty(), true))
                .hasValueSatisfying(own -> assertThat(own.getInstanceId()).isEqualTo("shop/10.0.0.1:80"));
        assertThat(bound(Map.of("tagbahn.token", "", "tagbahn.token-file", "token"))
                        .tokenFile())
                .isEqualTo(Path.of("token"));
    }

    @Test
    void tokenIsNotExposed() {
        assertThat(bound(Map.of("tagbahn.token", "s3cret")).toString()).doesNotContain("s3cret");
    }

    @Test
    void invalidPropertyIsRejectedByName() {
        assertThatThrownBy(() -> bound(Map.of("tagbahn.token", "a", "tagbahn.token-file", "b")))
                .satisfies(error -> assertThat(root(error)).hasMessageContaining("tagbahn.token-file"));
        assertThatThrownBy(() -> bound(Map.of("tagbahn.registration.drain", "-1s")))
                .satisfies(error -> assertThat(root(error)).hasMessageContaining("tagbahn.registration.drain"));
        assertThatThrownBy(() -> bound(Map.of("tagbahn.discovery.services-max", "0")))
                .satisfies(
                        error -> assertThat(root(error)).hasMessageContaining("must be between 1 and 100000, got 0"));
        assertThatThrownBy(() -> bound(Map.of("tagbahn.discovery.heartbeat-interval", "5")))
                .satisfies(error -> assertThat(root(error))
                        .hasMessage("tagbahn.discovery.heartbeat-interval must be at least 100ms, got 5ms"));
        TagbahnProperties badTag =
                bound(Map.of("tagbahn.registration.tags[0]", "<relative>", "tagbahn.registration.host", "10.0.0.1"));
        assertThatThrownBy(() -> new RegistrationSource(badTag, "shop", false, () -> "10.0.0.1")
                        .registration(Optional.of(80), Optional.empty(), true))
                .isInstanceOfSatisfying(
                        InvalidArgument.class, e -> assertThat(e.field()).isEqualTo("tagbahn.registration.tags[0]"));
        assertThatThrownBy(() -> new RegistrationSource(bound(Map.of()), null, false, () -> "10.0.0.1")
                        .registration(Optional.of(80), Optional.empty(), true))
                .hasMessageContaining("spring.application.name");
    }

    @Test
    void everyPropertyHasADescriptionAndIsInTheDocumentation() throws IOException {
        String documented =
                Files.readString(Path.of("..", "..", "docs", "guides", "integrations.md"), StandardCharsets.UTF_8);
        List<String> names = new ArrayList<>();
        try (InputStream metadata = Objects.requireNonNull(
                TagbahnProperties.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json"))) {
            for (JsonNode property : new ObjectMapper().readTree(metadata).get("properties")) {
                String name = property.get("name").asText();
                names.add(name);
                assertThat(property.has("description"))
                        .as("description of %s", name)
                        .isTrue();
                String last = "`." + name.substring(name.lastIndexOf('.') + 1) + "`";
                assertThat(documented.contains("`" + name) || documented.contains(last))
                        .as("%s is documented", name)
                        .isTrue();
            }
        }
        assertThat(names).hasSizeGreaterThan(25).contains("tagbahn.registration.drain");
    }
}
