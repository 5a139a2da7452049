// SPDX-License-Identifier: Apache-2.0

import static java.util.stream.Collectors.joining;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.InstanceWatch;
import io.tagbahn.model.Instance;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.util.List;
import java.util.Scanner;

/** Watches the cheapest provider, and prints the host that a call gets for each line of its input. */
public final class JenaCaller {

    private static final SparqlSelector CHEAPEST = SparqlSelector.parse("""
            PREFIX : <https://shop.example/ns#>
            SELECT ?provider { ?provider a :payment ; :fee ?fee } ORDER BY ?fee LIMIT 1
            """);

    private JenaCaller() {}

    public static void main(String[] args) {
        try (RegistryClient registry = RegistryClient.connect(args[0]);
                SemanticCopy copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
                Caller caller = Caller.of(copy, CHEAPEST);
                InstanceWatch watch = InstanceWatch.of(copy, CHEAPEST, found -> report("watch", found))) {
            for (Scanner input = new Scanner(System.in); input.hasNextLine(); input.nextLine()) {
                report("lookup", caller.call(Idempotency.IDEMPOTENT, host -> List.of(host.instance())));
            }
        }
    }

    private static void report(String kind, List<Instance> instances) {
        System.out.println(instances.stream().map(each -> each.id().value()).collect(joining(" ", kind + " ", "")));
    }
}
