// SPDX-License-Identifier: Apache-2.0
package org.example.payments;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.SelectorTrial;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.junit.TagbahnExtension;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the services against a real node in this JVM. The extension ends the registrations after each test. */
class CheckoutTest {

    private static final Path QUERY = Path.of("cheapest.rq");

    @RegisterExtension
    static final TagbahnExtension tagbahn =
            new TagbahnExtension().withTaxonomy(Path.of("taxonomy.yaml")).withTaxonomy(Path.of("shapes.ttl"));

    private Provider acme;
    private Provider globex;
    private Checkout checkout;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        acme = new Provider(tagbahn.client(), "acme", Path.of("acme.ttl"), 0);
        globex = new Provider(tagbahn.client(), "globex", Path.of("globex.ttl"), 0);
        checkout = new Checkout(tagbahn.client(), QUERY, Duration.ofMinutes(1));
    }

    @AfterEach
    void stop() {
        checkout.close();
        acme.stop();
        globex.stop();
    }

    /** This test needs no node. */
    @Test
    void querySelectsTheCheapestProvider() {
        Ontology taxonomy = new OntologyReader().read(Path.of("taxonomy.yaml")).ontology();
        List<Description> providers =
                List.of(Description.read(Path.of("acme.ttl")), Description.read(Path.of("globex.ttl")));
        SparqlSelector inEuros = SparqlSelector.read(QUERY).withTurtle("currency", ":EUR");

        SelectorTrial trial = SelectorTrial.run(inEuros, List.of(taxonomy), providers);
        assertEquals("0.25", trial.selected().getFirst().text("fee").orElseThrow());
        // A misspelt term in the query shows up here.
        assertEquals(List.of(), trial.diagnostics());
    }

    @Test
    void cheapestProviderIsPaid() {
        assertEquals("paid acme in EUR", checkout.pay("EUR").body());
    }

    @Test
    void responseHasTheFeeOfTheProviderThatAnswered() {
        ProviderRow row = HttpCaller.rowOf(checkout.pay("EUR"));
        assertEquals("0.25", row.text("fee").orElseThrow());
    }

    @Test
    void customerBooksWithOneOfTheOffers() {
        try (Offers offers = new Offers(tagbahn.client(), Path.of("offers.rq"))) {
            String second = offers.in("EUR").get(1).text("provider").orElseThrow();

            assertEquals("paid globex in EUR", checkout.book(second, "EUR").body());
        }
    }

    @Test
    void callsFailOverWhenTheCheapestProviderCrashes() {
        acme.stop(); // The registry still lists it, as after a crash.
        assertEquals("paid globex in EUR", checkout.pay("EUR").body());
    }

    @Test
    void currencyThatNobodyTakesIsRefused() {
        assertThrows(NoHosts.class, () -> checkout.pay("JPY"));
        assertThrows(NoHosts.class, () -> checkout.pay("EUR;USD"));
    }
}
