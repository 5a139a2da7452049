// SPDX-License-Identifier: Apache-2.0
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SemanticIndex;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Ontology;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.ReasoningLimits;
import io.tagbahn.semantics.SparqlSelector;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.jena.Jena;
import org.apache.jena.rdf.model.Model;
import org.apache.jena.rdf.model.ModelFactory;
import org.apache.jena.reasoner.Reasoner;
import org.apache.jena.reasoner.ReasonerRegistry;
import org.apache.jena.reasoner.rulesys.GenericRuleReasoner;
import org.apache.jena.reasoner.rulesys.Rule;
import org.apache.jena.riot.Lang;
import org.apache.jena.riot.RDFDataMgr;

/** Runs the manual's examples of inference in the client. Arguments: a node's address, and the folder of the shop. */
public final class Inference {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Iri SHOP = new Iri("https://shop.example/ns");
    private static final Iri METHODS = new Iri("https://shop.example/methods");
    private static final String PAYMENT = "https://shop.example/ns#payment";
    private static final String EURO_PAYMENT = "https://shop.example/ns#euro-payment";
    private static final String FAST_PAYMENT = "https://shop.example/ns#fast-payment";

    public static void main(String[] arguments) {
        Path shop = Path.of(arguments[1]);
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(arguments[0])
                .withCall(CallConfig.defaults().withReadTimeout(PATIENCE).withWriteTimeout(PATIENCE))
                .withInference(InferenceConfig.defaults().withCallTimeout(PATIENCE).withTimeout(PATIENCE));
        try (RegistryClient registry = RegistryClient.connect(config)) {
            registry.ontologies().put(OntologyFile.read(SHOP, shop.resolve("shop.ttl")));
            registry.ontologies().put(OntologyFile.read(METHODS, shop.resolve("methods.ttl")));
            registry.register("cards", "10.0.0.5:8080", "https://shop.example/ns#card-payment");
            registry.register("debit", "10.0.0.7:8080", "https://shop.example/ns#direct-debit");

            expect(SemanticCopy.of(registry).discover(PAYMENT), "cards", "debit");
            expect(SemanticIndex.over(registry).discover(PAYMENT), "cards", "debit");
            expect(SemanticIndex.over(registry).discover(EURO_PAYMENT));
            readFiles(registry, shop);
            runReasoners(registry, shop);
            runSelectors(registry, shop);

            registry.ontologies().withForce().remove(METHODS);
            registry.ontologies().withForce().remove(SHOP);
        }
        System.out.println("The examples run on Jena " + Jena.VERSION + ".");
    }

    private static void readFiles(RegistryClient registry, Path shop) {
        for (String name : List.of("shop.ttl", "shop.yaml")) {
            Ontology ontology = new OntologyReader().read(shop.resolve(name)).ontology();
            expect(SemanticIndex.over(registry, ontology).discover(PAYMENT), "cards");
        }
        Model model = RDFDataMgr.loadModel(shop.resolve("shop.ttl").toString());
        for (Lang syntax : List.of(Lang.NTRIPLES, Lang.RDFXML, Lang.JSONLD, Lang.TRIG, Lang.TRIX, Lang.RDFJSON)) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            RDFDataMgr.write(file, model, syntax);
            Ontology ontology =
                    new OntologyReader().withIri(SHOP).read(file.toByteArray()).ontology();
            expect(SemanticIndex.over(registry, ontology).discover(PAYMENT), "cards");
        }
        expect(
                SemanticIndex.over(registry, Reasoning.of(ModelFactory.createRDFSModel(model)))
                        .discover(PAYMENT),
                "cards");
    }

    private static void runReasoners(RegistryClient registry, Path shop) {
        Path rules = shop.resolve("fast.rules");
        expect(SemanticIndex.over(registry, Reasoning.rdfs()).discover(PAYMENT), "cards", "debit");
        expect(SemanticIndex.over(registry, Reasoning.owl()).discover(EURO_PAYMENT), "debit");
        expect(SemanticIndex.over(registry, Reasoning.rules(rules)).discover(FAST_PAYMENT), "debit");
        expect(
                SemanticIndex.over(registry, Reasoning.of(ReasonerRegistry.getTransitiveReasoner()))
                        .discover(PAYMENT),
                "cards",
                "debit");

        Reasoner reasoner = new GenericRuleReasoner(Rule.rulesFromURL(rules.toString()));
        ReasoningLimits limits = ReasoningLimits.DEFAULT.withTime(PATIENCE);
        expect(
                SemanticCopy.of(registry, Reasoning.of(reasoner).withLimits(limits))
                        .discover(FAST_PAYMENT),
                "debit");
        try {
            SemanticIndex.over(registry, Reasoning.owl().withLimits(limits.withSize(500)));
            throw new AssertionError("the reasoner ran beyond its limit");
        } catch (InvalidArgument e) {
            if (!e.field().equals(ReasoningLimits.SIZE)) {
                throw e;
            }
        }
    }

    private static void runSelectors(RegistryClient registry, Path shop) {
        Description acme = Description.read(shop.resolve("acme.ttl"));
        registry.register(Instance.of(new ServiceName("acme"), HostPort.parse("10.0.0.8:8080")), acme.tags());
        // RDFS reasons over each description alone and OWL over all of them, so their queries read different graphs.
        for (Reasoning reasoning : List.of(Reasoning.rdfs(), Reasoning.owl())) {
            try (SemanticCopy copy = SemanticCopy.of(registry, reasoning.withTags())) {
                select(copy, shop);
            }
        }

        Model inferred = Reasoning.rules(shop.resolve("fast.rules")).infer(List.of(), List.of(acme));
        if (!inferred.containsResource(inferred.createResource(FAST_PAYMENT))) {
            throw new AssertionError("the rule concluded nothing");
        }
    }

    private static void select(SemanticCopy copy, Path shop) {
        SparqlSelector cheapest = SparqlSelector.read(shop.resolve("cheapest.rq")).withTurtle("currency", ":EUR");
        expect(copy.select(cheapest.with("days", 2)), "acme");
        expect(copy.select(cheapest.with("days", 0)));
        // The description has 0.25, and equal values are one term.
        expect(copy.select(cheapest.with("days", 2).withTurtle("fee", "0.250")), "acme");

        // This query has the functions and operations that the client replaces with bounded ones.
        SparqlSelector guarded = SparqlSelector.parse("""
                PREFIX : <https://shop.example/ns#>
                SELECT DISTINCT ?provider {
                  ?provider :offers/:fee ?fee ; :accepts+ ?currency . VALUES ?currency { :EUR }
                  OPTIONAL { ?provider :settlementDays [] } MINUS { ?provider :refuses :GBP }
                  FILTER NOT EXISTS { ?provider :offers [ :fee ?other ] FILTER (?other * 10 < ?one) }
                  BIND (REPLACE(LCASE(STR(?currency)), ".*#", "") AS ?code)
                  FILTER (?yes && REGEX(CONCAT(UCASE(?code), ENCODE_FOR_URI(?code)), "^EUReur$"))
                } GROUP BY ?provider HAVING (SUM(?fee * ?one) < 1) (STRLEN(GROUP_CONCAT(?code)) > ?one)
                ORDER BY DESC(<http://www.w3.org/2001/XMLSchema#double>(MIN(?fee)))
                """);
        expect(copy.select(guarded.with("one", 1).withTurtle("yes", "true")), "acme");
    }

    private static void expect(SemanticAnswer answer, String... services) {
        List<String> found = answer.instances().stream()
                .map(instance -> instance.serviceName().value())
                .sorted()
                .toList();
        if (!found.equals(List.of(services))) {
            throw new AssertionError("expected " + List.of(services) + ", but got " + answer);
        }
    }
}
