// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.cli.TestingRun.Outcome;
import io.tagbahn.server.node.Node;
import io.tagbahn.text.SystemError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands and the log say while a secured node waits for the rest of its cluster. */
@Tag("extended")
final class NoMajorityTest {

    private static final Map<String, String> SETTINGS =
            Map.of("access.mode", "tokens", "cluster.plain", "true", "cluster.handover", "1s", "node.drain", "0s");

    private final Logger nodeLog = Logger.getLogger(Node.class.getName());
    private final Queue<String> logged = new ConcurrentLinkedQueue<>();

    @BeforeEach
    void captureLog() {
        nodeLog.setLevel(Level.INFO);
        nodeLog.setFilter(line -> logged.add(line.getMessage()));
    }

    @AfterEach
    void releaseLog() {
        nodeLog.setLevel(null);
        nodeLog.setFilter(null);
    }

    @Test
    void commandsGiveTheReasonOfTheNodeThatRuns(@TempDir Path folder) throws IOException {
        String token = stoppedPair(folder);
        Files.delete(folder.resolve("node/peers")); // or the start would wait 30 s for the other node
        logged.clear();
        try (TestingNode alone = TestingNode.start(folder.resolve("node"), SETTINGS);
                Socket first = notListening();
                Socket second = notListening()) {
            await().untilAsserted(() -> {
                Outcome status = TestingShop.run(alone, token, "node");
                assertThat(status.exitCode()).isEqualTo(3);
                assertThat(status.err()).contains("has not met a majority");
                assertThat(status.out())
                        .contains("ontology   hidden (the node is not ready)")
                        .doesNotContain("read scope");
            });
            assertThat(TestingRun.at(alone, "node", "--timeout", "1m").err()).contains("see its log");

            String all = "%s,127.0.0.1:%d,127.0.0.1:%d"
                    .formatted(alone.address(), first.getLocalPort(), second.getLocalPort());
            for (int run = 0; run < 5; run++) { // each run tries the nodes in a random order
                Outcome services = TestingShop.run(alone, token, "services --timeout 1m --registry " + all);
                assertThat(services.exitCode()).isEqualTo(3);
                assertThat(services.err())
                        .contains("has not met a majority")
                        .doesNotContain(SystemError.connectionRefused().message());
            }
            assertThat(logged)
                    .anyMatch(line -> line.contains(alone.id() + " has started"))
                    .noneMatch(line -> line.contains(alone.id() + " is ready"));
        }
    }

    /** Leaves the data of two voters that lost power, and returns the operator's token. */
    private String stoppedPair(Path folder) {
        try (TestingShop shop = new TestingShop(folder, SETTINGS)) {
            await().until(() -> logged.contains("node " + shop.node().id() + " is ready"));
            Map<String, String> joining = new HashMap<>(SETTINGS);
            joining.put("cluster.seeds", shop.node().address());
            try (TestingNode peer = TestingNode.start(folder.resolve("peer"), joining)) {
                await().untilAsserted(() ->
                        assertThat(folder.resolve("node/voters")).content().contains(peer.id()));
                shop.node().kill();
                peer.kill();
            }
            return shop.root();
        }
    }

    private static Socket notListening() throws IOException {
        Socket socket = new Socket();
        socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return socket;
    }
}
