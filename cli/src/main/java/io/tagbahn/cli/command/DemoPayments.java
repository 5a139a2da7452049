// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import static java.net.http.HttpRequest.BodyPublishers.noBody;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.cli.terms.TermExpander;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotReady;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.text.Durations;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/** The checkout of {@code examples/payments}, and that example's files, which the build puts on the class path. */
final class DemoPayments implements AutoCloseable {

    static final List<String> PROVIDERS = List.of("acme", "globex");
    static final String TAXONOMY = "taxonomy.yaml";
    static final String QUERY = "cheapest.rq";

    private static final Iri ONTOLOGY = new Iri("https://shop.example/ns");
    private static final String SHOP = ONTOLOGY.value() + "#";
    static final TermExpander TERMS = new TermExpander(Map.of("", SHOP), Optional.empty());

    /** Long, because three JVMs start at once, perhaps on a busy machine. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * A payment that a provider has taken.
     *
     * @param provider the provider's IRI in the query's row
     * @param address where the response came from
     * @param receipt the body of the response
     */
    record Payment(String provider, BigDecimal fee, String address, String receipt) {}

    private final RegistryClient registry;
    private final SparqlSelector cheapest;
    private final HttpCaller payments;

    /** @param nodes the registry's addresses, separated by commas */
    DemoPayments(String nodes) {
        this.cheapest = SparqlSelector.parse(QUERY, file(QUERY));
        this.registry = RegistryClient.connect(clientConfig(nodes).withCaller("checkout"));
        this.payments = HttpCaller.of(Caller.of(registry, cheapest));
    }

    static RegistryClientConfig clientConfig(String nodes) {
        RegistryClientConfig config = RegistryClientConfig.defaults().withRegistries(nodes);
        return config.withCall(config.call().withReadTimeout(TIMEOUT).withWriteTimeout(TIMEOUT));
    }

    static OntologyFile taxonomy() {
        return OntologyFile.taxonomy(ONTOLOGY, file(TAXONOMY));
    }

    static OntologyFile shapes() {
        return new OntologyFile(new Iri("https://shop.example/shapes"), RdfFormat.TURTLE, file("shapes.ttl"));
    }

    /** Returns acme's description with a mistake that the shapes refuse. */
    static Description withFeeInCents() {
        String turtle = new String(file("acme.ttl"), UTF_8).replace(":fee 0.25", ":fee 25");
        return Description.read("acme.ttl", turtle.getBytes(UTF_8));
    }

    static Description description(String provider) {
        return Description.read(provider + ".ttl", file(provider + ".ttl"));
    }

    /** Returns a file of the example without its comments and prefix declarations. */
    static String excerpt(String name) {
        return new String(file(name), UTF_8)
                .lines()
                .filter(line -> !line.matches("(#|@prefix |PREFIX ).*"))
                .collect(Collectors.joining("\n"));
    }

    private static byte[] file(String name) {
        try (InputStream file = DemoPayments.class.getResourceAsStream("payments/" + name)) {
            return Objects.requireNonNull(file, name).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a {@link DemoProvider}, which shares this JVM's class archive. */
    static ChildProcess startProvider(ChildProcesses children, String name) throws IOException {
        List<String> options = new ArrayList<>(List.of(
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("-XX:(SharedArchiveFile=.*|AOTCache=.*|.UseCompactObjectHeaders)"))
                .forEach(options::add);
        return children.startJava(name, options, DemoProvider.class, List.of(name));
    }

    void awaitReady() throws InterruptedException {
        if (!payments.awaitReady(TIMEOUT)) {
            throw new NotReady(
                    "the checkout did not read the descriptions within " + Durations.format(TIMEOUT), Optional.empty());
        }
    }

    /** Pays the cheapest provider of a currency that can be reached. */
    Payment pay(String currency) {
        SparqlSelector selector = cheapest.with("currency", new Iri(SHOP + currency));
        URI uri = URI.create("http://payments/charge?currency=" + currency);
        HttpRequest charge =
                HttpRequest.newBuilder(uri).timeout(TIMEOUT).POST(noBody()).build();
        HttpResponse<String> response = payments.send(selector, charge, BodyHandlers.ofString());
        ProviderRow row = HttpCaller.rowOf(response);
        return new Payment(
                row.text("provider").orElseThrow(),
                new BigDecimal(row.text("fee").orElseThrow()),
                response.uri().getAuthority(),
                response.body());
    }

    @Override
    public void close() {
        payments.close();
        registry.close();
    }
}
