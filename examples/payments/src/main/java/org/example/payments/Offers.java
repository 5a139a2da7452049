// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.nio.file.Path;
import java.util.List;

/** Lists the offers of all providers, without calling any of them. */
final class Offers implements AutoCloseable {

    private final SparqlSelector offers;
    private final SemanticCopy copy;

    Offers(RegistryClient registry, Path query) {
        offers = SparqlSelector.read(query);
        copy = SemanticCopy.of(registry, Reasoning.rdfs().withTags());
    }

    /** Returns each provider with its fee, the cheapest first. */
    List<ProviderRow> in(String currency) {
        return copy.select(offers.with("currency", new Iri(Checkout.SHOP + currency)))
                .rows();
    }

    @Override
    public void close() {
        copy.close();
    }
}
