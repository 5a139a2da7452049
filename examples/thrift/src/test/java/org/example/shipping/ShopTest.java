// SPDX-License-Identifier: Apache-2.0
package org.example.shipping;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.junit.TagbahnExtension;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.example.shipping.api.Shipment;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("extended")
class ShopTest {

    @RegisterExtension
    final TagbahnExtension tagbahn = new TagbahnExtension();

    private final List<Process> providers = new ArrayList<>();

    @AfterEach
    void stop() {
        providers.forEach(provider -> provider.destroyForcibly().onExit().join());
    }

    private Process start(String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("TAGBAHN_REGISTRY", tagbahn.address());
        builder.environment()
                .put("PYTHONPATH", "target/generated-sources/stubs" + File.pathSeparator + "../../clients/python");
        Process provider = builder.start();
        providers.add(provider);
        assertThat(provider.inputReader(UTF_8).readLine()).startsWith("ready ");
        return provider;
    }

    @Test
    void shopBooksWithTheCheapestCarrierAndFailsOver() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        Process swift = start(
                java, "-XX:TieredStopAtLevel=1", "-cp", classPath, Provider.class.getName(), "swift", "swift.ttl", "0");
        start("/usr/bin/python3", "-B", "provider.py", "atlas", "atlas.ttl", "0");

        try (Shop shop = new Shop(tagbahn.client(), Path.of("best.rq"))) {
            assertThat(shop.ship(new Shipment("Oslo", 5))).isEqualTo("swift for 4.5");
            assertThat(shop.ship(new Shipment("Oslo", 50))).isEqualTo("atlas for 9.9");
            assertThat(shop.ship(new Shipment("Atlantis", 5))).isEqualTo("no route to Atlantis");
            assertThat(shop.ship(new Shipment("Atlantis", 50))).isEqualTo("no route to Atlantis");

            swift.destroyForcibly().waitFor();
            assertThat(shop.ship(new Shipment("Oslo", 5))).isEqualTo("atlas for 9.9");
        }
    }
}
