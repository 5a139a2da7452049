// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.NodeConfig;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every released setting is still accepted and has the same default. */
@Tag("extended")
final class ReleasedSettingsTest {

    /** Enables the features whose other settings are ignored while they are off. No node is started. */
    private static final Map<String, String> FEATURES =
            Map.of("dns.listen", "127.0.0.1:0", "trace.endpoint", "http://collector.example/v1/traces");

    static List<String> settings() throws IOException {
        return Released.lines("settings.txt");
    }

    @ParameterizedTest
    @MethodSource("settings")
    void releasedDefaultChangesNothing(String setting) {
        String key = setting.substring(0, setting.indexOf('='));
        Map<String, String> implicit = new HashMap<>(FEATURES);
        implicit.remove(key);
        Map<String, String> explicit = new HashMap<>(implicit);
        explicit.put(key, setting.substring(key.length() + 1));

        assertThat(NodeConfig.parse(explicit))
                .usingRecursiveComparison()
                // The first records whether http.listen was given. The second follows the heap unless it is set.
                .ignoringFields("http.asked", "limits.store.memory.configuredBytes")
                .isEqualTo(NodeConfig.parse(implicit));
    }
}
