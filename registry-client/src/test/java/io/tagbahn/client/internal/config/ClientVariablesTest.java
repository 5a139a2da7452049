// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning of the variables that {@link RegistryClientConfig#fromEnvironment} reads. */
final class ClientVariablesTest {

    @TempDir
    Path folder;

    @Test
    void unsetAndBlankVariablesGiveTheDefaults() {
        assertThat(config(Map.of())).isEqualTo(RegistryClientConfig.defaults());
        assertThat(RegistryClientConfig.of(ClientVariables.of(name -> Optional.of(" "))))
                .isEqualTo(RegistryClientConfig.defaults());
    }

    @Test
    void spacesAroundValuesAreIgnored() {
        RegistryClientConfig config =
                config(Map.of("TAGBAHN_REGISTRY", "a:1, b:2", "TAGBAHN_NAMESPACE", "staging\n", "TAGBAHN_TLS", " Yes"));

        assertThat(config.registries()).isEqualTo(RegistryClientConfig.parseRegistries("a:1", "b:2"));
        assertThat(config.namespace()).contains(new Namespace("staging"));
        assertThat(config.tls()).contains(TlsConfig.defaults());
    }

    @Test
    void tokenOverridesTheTokenFile() {
        assertThat(config(Map.of("TAGBAHN_TOKEN", "secret", "TAGBAHN_TOKEN_FILE", "missing"))
                        .token()
                        .token())
                .contains("secret");
    }

    @Test
    void fileOfAuthoritiesTurnsTlsOn() {
        assertThat(config(Map.of("TAGBAHN_TLS_CA", "ca.pem", "TAGBAHN_TLS", "false"))
                        .tls())
                .contains(TlsConfig.trusting(Path.of("ca.pem")));
    }

    @ParameterizedTest
    @CsvSource({
        "TAGBAHN_REGISTRY, http://node:8500, without a scheme",
        "TAGBAHN_REGISTRY, node:port, node:port",
        "TAGBAHN_NAMESPACE, Staging, did you mean",
        "TAGBAHN_TLS, required, must be true or false",
    })
    void errorNamesTheVariable(String variable, String value, String reason) {
        assertThatThrownBy(() -> config(Map.of(variable, value)))
                .isInstanceOf(InvalidArgument.class)
                .hasMessageContainingAll(variable, reason);
    }

    @Test
    void errorAboutATokenNamesTheVariableButNotTheToken() {
        assertThatThrownBy(() -> config(Map.of("TAGBAHN_TOKEN", "secret".repeat(10_000))))
                .hasMessageContaining("TAGBAHN_TOKEN")
                .hasMessageNotContaining("secret");
        String missing = folder.resolve("missing").toString();
        assertThatThrownBy(() -> config(Map.of("TAGBAHN_TOKEN_FILE", missing)))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContainingAll("TAGBAHN_TOKEN_FILE", missing);
    }

    private static RegistryClientConfig config(Map<String, String> variables) {
        return RegistryClientConfig.of(ClientVariables.of(name -> Optional.ofNullable(variables.get(name))));
    }
}
