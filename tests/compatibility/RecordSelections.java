// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.client.KeptConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Selects hosts with a query and with a rule, so that the client reports both selections and writes them to its cache file.
 * Arguments: the registry's address, and the directory of the query and the rule.
 */
final class RecordSelections {

    public static void main(String[] args) throws Exception {
        Path files = Path.of(args[1]);
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(args[0])
                .withCaller("payments")
                .withKept(KeptConfig.defaults().withFile(files.resolve("client-cache.bin")));
        SparqlSelector cheapest =
                SparqlSelector.read(files.resolve("cheapest.rq")).with("days", 2).withTurtle("currency", ":EUR");
        try (RegistryClient client = RegistryClient.connect(config);
                SemanticCopy rdfs = SemanticCopy.of(client, Reasoning.rdfs().withTags());
                SemanticCopy rules = SemanticCopy.of(client, Reasoning.rules(files.resolve("fast.rules")).withTags());
                Caller byQuery = Caller.of(rdfs, cheapest);
                Caller byRule = Caller.of(rules, MatchQuery.parse("fast-payment"))) {
            byQuery.call(Duration.ofMinutes(1), Idempotency.IDEMPOTENT, host -> host.address());
            byRule.call(Duration.ofMinutes(1), Idempotency.IDEMPOTENT, host -> host.address());
        }
    }
}
