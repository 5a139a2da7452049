// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.remote;

import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.importer.Feed;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Namespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads a source that accepts connections and never responds. */
final class ClusterSourceTest {

    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    @Tag("slow")
    void stalledThreadIsReportedUntilItRunsAgain() throws IOException {
        Feed feed = new Feed(System::nanoTime);
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                ClusterSource source = new ClusterSource(config(silent), Namespace.DEFAULT, SHORT, Duration.ZERO);
                Watchdog watchdog = new Watchdog(Watchdog.LIMIT_DEFAULT, System::nanoTime)) {
            source.start(feed, watchdog);
            watchdog.start();
            await().atMost(PATIENCE).until(() -> feed.take().failure().isPresent());

            synchronized (feed) {
                await().atMost(PATIENCE).until(() -> watchdog.stalledCount() == 1);
            }

            await().atMost(PATIENCE).until(() -> watchdog.stalledCount() == 0);
        }
    }

    private static RegistryClientConfig config(ServerSocket server) {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(List.of(HostPort.parse("127.0.0.1:" + server.getLocalPort())));
        return config.withCall(config.call().withReadTimeout(SHORT));
    }
}
