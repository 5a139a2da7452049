// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The service that the guides run. */
@Tag("slow")
final class ShopServiceTest {

    private static final Path SCRIPT = Path.of("../examples/shop/service.py").toAbsolutePath();

    @Test
    void supersededServiceStandsByAndReturnsOnceItsIdIsFree(@TempDir Path folder) throws IOException {
        try (TestingShop shop = new TestingShop(folder, Map.of("lease.default", "2s"));
                TestingProcess service = start(shop, folder)) {
            String address = service.awaitLine("registered at ");
            // If a stall lets its lease expire, the service may take the id back.
            await().until(() -> {
                shop.succeed("register --once --ttl 1h --timeout 1m --name cards --address " + address);
                return service.out().endsWith("standing by\n");
            });

            shop.succeed("deregister --timeout 1m cards/" + address);

            await().untilAsserted(() -> assertThat(
                            TestingShop.run(shop.node(), shop.root(), "discover cards --where metadata.version=7")
                                    .out())
                    .contains(address));
        }
    }

    private static TestingProcess start(TestingShop shop, Path folder) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), shop.root());
        return TestingProcess.start(
                folder,
                Path.of("python3"),
                Map.of("TAGBAHN_TOKEN_FILE", token.toString(), "no_proxy", "127.0.0.1"),
                SCRIPT.toString(),
                "http://127.0.0.1:" + shop.node().httpPort(),
                "cards",
                "7",
                "127.0.0.1:0");
    }
}
