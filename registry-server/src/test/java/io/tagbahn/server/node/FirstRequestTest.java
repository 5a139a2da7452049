// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A single node serves every read as soon as it has started. */
final class FirstRequestTest {

    @Test
    void singleNodeHasItsDataWhenStartReturns(@TempDir Path folder) {

        for (String path : List.of("/v1/watch?tag=s", "/v1/watch?concept=urn:c", "/v1/catalog", "/v1/instances")) {
            try (Node node = TestNodes.start(folder, Map.of("node.drain", "0s"))) {
                // A request takes long enough to hide the race, so the state is checked first.
                assertThat(node.cluster().ownership().coverage().covers("s")).isTrue();
                assertThat(node.status().ready()).isTrue();
                TestingWeb.Answer answer = new TestingWeb(node.httpAddress().orElseThrow()).get(path);
                assertThat(answer.status()).as(answer.response().body()).isEqualTo(200);
                assertThat(answer.response().body()).doesNotContain("\"degraded\":true");
            }
        }
    }
}
