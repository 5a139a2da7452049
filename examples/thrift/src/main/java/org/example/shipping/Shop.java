// SPDX-License-Identifier: Apache-2.0
package org.example.shipping;

import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.thrift.caller.ThriftCaller;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.thrift.TException;
import org.example.shipping.api.Booking;
import org.example.shipping.api.Carrier;
import org.example.shipping.api.Shipment;
import org.example.shipping.api.Undeliverable;

/** Books each shipment with the cheapest carrier that takes its weight. It reads the registry's address from TAGBAHN_REGISTRY. */
public final class Shop implements AutoCloseable {

    private final SparqlSelector best;
    private final ThriftCaller<Carrier.Client> carriers;

    Shop(RegistryClient registry, Path query) throws InterruptedException {
        CallerConfig config = CallerConfig.defaults().withTimeout(Duration.ofSeconds(20));
        best = SparqlSelector.read(query);
        carriers = ThriftCaller.of(Caller.of(registry, best, config), Carrier.Client::new);
        carriers.awaitReady(Duration.ofMinutes(1));
    }

    String ship(Shipment shipment) throws TException {
        try {
            return carriers.call(best.with("kg", shipment.kg), NOT_IDEMPOTENT, (client, host) -> {
                Booking booking = client.book(shipment);
                return booking.carrier + " for " + host.row().text("price").orElseThrow();
            });
        } catch (Undeliverable e) {
            return e.reason;
        }
    }

    @Override
    public void close() {
        carriers.close();
    }

    public static void main(String[] args) throws InterruptedException, TException {
        if (args.length != 3) {
            System.err.println("usage: Shop QUERY-FILE DESTINATION KG");
            System.exit(2);
        }
        try (RegistryClient registry = RegistryClient.connect(RegistryClientConfig.fromEnvironment());
                Shop shop = new Shop(registry, Path.of(args[0]))) {
            System.out.println(shop.ship(new Shipment(args[1], Integer.parseInt(args[2]))));
        }
    }
}
