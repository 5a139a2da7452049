// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.plain;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.Watch;
import io.tagbahn.client.calls.CallTarget;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts two services, calls them by name and by tag, and keeps calling after one has stopped. */
public final class Example {

    private static final Logger log = LoggerFactory.getLogger(Example.class);

    private Example() {}

    /** @param arguments registry addresses; defaults to TAGBAHN_REGISTRY, or else 127.0.0.1:21300 */
    public static void main(String[] arguments) {
        String known = System.getenv("TAGBAHN_REGISTRY");
        run(
                arguments.length > 0
                        ? arguments
                        : new String[] {known == null ? RegistryClientConfig.REGISTRY_DEFAULT.toString() : known});
    }

    static void run(String... registries) {
        Duration drain = Duration.ofMillis(500);
        try (RegistryClient registry = RegistryClient.connect(registries);
                Watch watch = registry.watch(List.of("bookshop"), peers -> log.info("watched: {}", peers.instances()));
                BookShop two = BookShop.open(registry, "two", drain);
                Reader byName = new Reader(registry, CallTarget.named("bookshop"));
                Reader byTag = new Reader(registry, CallTarget.tagged(BookShop.BOOK))) {
            try (BookShop one = BookShop.open(registry, "one", drain)) {
                log.info("running: {}, {} and {}", one, two, watch);
                for (int i = 0; i < 4; i++) {
                    log.info("by name: {}", byName.read("dracula"));
                    log.info("by tag: {}", byTag.read("carmilla"));
                }
            }
            for (int i = 0; i < 4; i++) {
                log.info("by name, after one has stopped: {}", byName.read("dracula"));
            }
        }
    }
}
