// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Calls the cheapest of four providers, so that the client writes the others to its cache file as backups.
 * Arguments: the address of an empty registry, and the directory of the query and the ontology.
 */
final class RecordBackups {

    public static void main(String[] args) {
        Path files = Path.of(args[1]);
        RegistryClientConfig config = RegistryClientConfig.defaults().withRegistries(args[0]);
        try (RegistryClient providers = RegistryClient.connect(config)) {
            providers.ontologies().put(OntologyFile.read(new Iri("https://shop.example/ns"), files.resolve("shop.ttl")));
            register(providers, "acme", "192.0.2.80:8080", "0.25", "0.40");
            register(providers, "acme", "192.0.2.81:8080", "0.25", "0.45");
            register(providers, "bank", "192.0.2.82:8080", "0.90", "0.10");
            register(providers, "giro", "192.0.2.83:8080", "0.50", "0.10");
            register(providers, "wire", "192.0.2.84:8080", "0.30", "0.20");
            call(config.withKept(KeptConfig.defaults().withFile(files.resolve("backups-cache.bin"))), files);
        }
    }

    private static void register(RegistryClient client, String name, String address, String euroFee, String dollarFee) {
        String turtle = """
                @prefix : <https://shop.example/ns#> .
                :%s-pay a :card-payment ; :settlementDays 1 ; :offers [ :currency :EUR ; :fee %s ], [ :currency :USD ; :fee %s ] .
                """.formatted(name, euroFee, dollarFee);
        Description description = Description.read(name + ".ttl", turtle.getBytes(StandardCharsets.UTF_8));
        client.register(Instance.of(new ServiceName(name), HostPort.parse(address)), description.tags());
    }

    private static void call(RegistryClientConfig config, Path files) {
        SparqlSelector cheapest = SparqlSelector.read(files.resolve("cheapest.rq"));
        SparqlSelector euros = cheapest.with("days", 2).withTurtle("currency", ":EUR");
        SparqlSelector dollars = euros.withTurtle("currency", ":USD");
        try (RegistryClient client = RegistryClient.connect(config);
                SemanticCopy copy = SemanticCopy.of(client, Reasoning.rdfs().withTags());
                Caller caller = Caller.of(copy, cheapest);
                Caller tied = Caller.of(copy, dollars.withTies())) {
            for (SparqlSelector selector : List.of(euros, dollars)) {
                caller.call(selector, Duration.ofMinutes(1), Idempotency.IDEMPOTENT, host -> host.address());
            }
            tied.call(Duration.ofMinutes(1), Idempotency.IDEMPOTENT, host -> host.address());
        }
    }
}
