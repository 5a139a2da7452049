// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.command.DiscoveryReport.Found;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Match;
import io.tagbahn.semantics.MatchQuery;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs a semantic query and converts its result for printing. */
final class SemanticReport {

    private SemanticReport() {}

    /** Infers in the client. */
    static DiscoveryReport of(SemanticIndex index, MatchQuery query) {
        return run(() -> index.discover(query));
    }

    /** Lists the tags in the query's order, without a distance. */
    static DiscoveryReport ofSelection(Supplier<SemanticAnswer> selection) {
        try {
            SemanticAnswer answer = selection.get();
            return new DiscoveryReport(
                    answer.matches().stream()
                            .map(match -> Found.exactly(match.tag(), match.instances(), match.row()))
                            .toList(),
                    answer.degradedReason(),
                    answer.diagnostics());
        } catch (InvalidArgument e) {
            throw ReasonerOptions.atOption(e);
        }
    }

    /** Infers in the registry. */
    static DiscoveryReport of(RegistryClient client, MatchQuery query, Optional<Locality> near) {
        return run(() -> client.semanticDiscover(query, near));
    }

    private static DiscoveryReport run(Supplier<SemanticAnswer> lookup) {
        try {
            return of(lookup.get());
        } catch (InvalidArgument e) {
            throw e.field().equals("pattern") ? e.at("--concept") : e; // a name that does not resolve
        }
    }

    static DiscoveryReport of(SemanticAnswer answer) {
        List<Found> found = answer.matches().stream()
                .map(match -> new Found(
                        new Match(match.tag(), match.degree(), match.distance(), match.explanation()),
                        match.instances(),
                        match.row()))
                .toList();
        return new DiscoveryReport(found, answer.degradedReason(), answer.diagnostics());
    }
}
