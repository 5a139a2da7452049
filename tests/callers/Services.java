// SPDX-License-Identifier: Apache-2.0

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.semantics.MatchQuery;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Two services of the shop on the Java client. Neither gives its client a name. */
public final class Services {

    private Services() {}

    public static void main(String[] args) throws IOException {
        try (RegistryClient checkout = RegistryClient.connect(System.getenv("TAGBAHN_REGISTRY"));
                RegistryClient mail = RegistryClient.connect(System.getenv("TAGBAHN_REGISTRY"))) {
            checkout.register("checkout", "10.0.0.1:80");
            mail.register("mail", "10.0.0.2:80");
            checkout.discover("accounts");
            try (InstanceWatch payments = InstanceWatch.of(checkout, CallTarget.concept("payment"), found -> {});
                    SemanticCopy copy = SemanticCopy.of(mail)) {
                ScheduledExecutorService lookups = Executors.newSingleThreadScheduledExecutor();
                lookups.scheduleWithFixedDelay(
                        () -> copy.discoverAsync(MatchQuery.parse("payment")), 0, 1, TimeUnit.SECONDS);
                System.in.read();
                lookups.shutdown();
            }
        }
    }
}
