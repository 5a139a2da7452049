// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.text.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The shop of the README and the tutorial. Its taxonomy and its rule are copies of those in {@code examples/shop}. */
final class DemoShop implements AutoCloseable {

    static final List<String> SERVICES = List.of("cards", "wallet", "invoices", "parcels", "express", "catalog");

    private static final Iri IRI = new Iri("https://shop.example/ns");
    static final TermExpander TERMS = new TermExpander(Map.of("", IRI.value() + "#"), Optional.empty());
    private static final MatchQuery FAST = MatchQuery.parse(IRI.value() + "#fast-payment");
    private static final Duration SELECTION_MAX = Duration.ofSeconds(60);
    private static final int FIRST_PORT = 9001;

    private final RegistryClient services;
    private final RegistryClient checkout;
    private final RegistryClient storefront;
    private final List<Caller> callers = new ArrayList<>();
    private int nextPort = FIRST_PORT;

    /** @param services registers the services; the callers have clients of their own, which give them their names */
    DemoShop(RegistryClient services, RegistryClientConfig config) {
        this.services = services;
        this.checkout = RegistryClient.connect(config.withCaller("checkout"));
        this.storefront = RegistryClient.connect(config.withCaller("storefront"));
    }

    static String taxonomy() {
        return new String(resource("shop.yaml"), StandardCharsets.UTF_8);
    }

    /** Returns the rule without the header of its file. */
    static String rule() {
        String file = new String(resource("fast.rules"), StandardCharsets.UTF_8);
        return file.substring(file.indexOf('['));
    }

    private static byte[] resource(String name) {
        try (InputStream file = Objects.requireNonNull(DemoShop.class.getResourceAsStream(name))) {
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Uploads the taxonomy and registers the services at the tutorial's addresses, where nothing needs to listen. */
    void open() {
        services.ontologies().put(OntologyFile.taxonomy(IRI, resource("shop.yaml")));
        SERVICES.forEach(service -> register(service, List.of()));
    }

    /** Registers a payment provider that the taxonomy does not name, and returns its description. */
    Description addProvider(String name, int settlementDays) {
        String turtle =
                "@prefix : <%s#> . :%s a :payment ; :settlementDays %s .".formatted(IRI.value(), name, settlementDays);
        Description description = Description.read(name + ".ttl", turtle.getBytes(StandardCharsets.UTF_8));
        register(name, description.tags());
        return description;
    }

    private void register(String service, List<Tag> tags) {
        Instance instance = Instance.of(new ServiceName(service), HostPort.parse("127.0.0.1:" + nextPort++));
        services.register(instance.withId(new InstanceId(service + "-1")), tags);
    }

    /** Runs the rule over all tags in the checkout's client, which then follows the fast providers until the shop closes. */
    DiscoveryReport selectFastProviders() throws InterruptedException {
        SemanticCopy copy = SemanticCopy.of(
                checkout, Reasoning.rules("fast.rules", resource("fast.rules")).withTags());
        if (!copy.awaitReady(SELECTION_MAX)) {
            throw new NotReady(
                    "the client did not read the tags within " + Durations.format(SELECTION_MAX), Optional.empty());
        }
        callers.add(Caller.of(copy, FAST));
        return SemanticReport.of(copy.discover(FAST.explained()));
    }

    /** Lets the checkout and the storefront watch what they depend on, so that the registry lists them as callers. */
    void startCallers() {
        callers.add(Caller.of(checkout, CallTarget.concept("payment")));
        callers.add(Caller.of(checkout, CallTarget.concept("shipping")));
        callers.add(Caller.of(storefront, CallTarget.concept("product-search")));
    }

    @Override
    public void close() {
        callers.forEach(Caller::close);
        storefront.close();
        checkout.close();
    }
}
