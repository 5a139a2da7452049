// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.Tag;
import io.tagbahn.semantics.Description;
import io.tagbahn.server.node.TestingWeb.Answer;
import io.tagbahn.thrift.RegisterQuery;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** An ontology of carriers for shipments, its shapes, and their descriptions. */
final class Carriers {

    static final String PREFIXES = """
            PREFIX : <urn:ship:>
            PREFIX owl: <http://www.w3.org/2002/07/owl#>
            PREFIX rdf: <http://www.w3.org/1999/02/22-rdf-syntax-ns#>
            PREFIX rdfs: <http://www.w3.org/2000/01/rdf-schema#>
            PREFIX sh: <http://www.w3.org/ns/shacl#>
            PREFIX xsd: <http://www.w3.org/2001/XMLSchema#>
            """;

    static final String VOCABULARY = PREFIXES + """
            :Carrier a owl:Class . :Courier a owl:Class ; rdfs:subClassOf :Carrier .
            :Zone a owl:Class . :eu a :Zone ; :open true . :us a :Zone ; :open true . :ru a :Zone ; :open false .
            :price a owl:FunctionalProperty ; rdfs:range xsd:decimal . :maxKg rdfs:range xsd:integer .
            :until rdfs:range xsd:date . :zone rdfs:range :Zone .
            """;

    static final String SHAPES = PREFIXES + """
            :Typed sh:targetObjectsOf rdf:type ; sh:class owl:Class ; sh:message "Use a class of the vocabulary." .
            :Offer sh:targetClass :Carrier ; sh:closed true ; sh:ignoredProperties ( rdf:type rdfs:label ) ;
              sh:property
                [ sh:path :price ; sh:minCount 1 ; sh:maxCount 1 ; sh:datatype xsd:decimal ; sh:maxInclusive 99 ;
                  sh:message "Give one price in euros." ],
                [ sh:path :maxKg ; sh:datatype xsd:integer ; sh:maxInclusive 2000 ],
                [ sh:path :until ; sh:datatype xsd:date ],
                [ sh:path :until ; sh:minCount 1 ; sh:severity sh:Warning ],
                [ sh:path :zone ; sh:class :Zone ],
                [ sh:path ( :zone :open ) ; sh:in ( true ) ] .
            """;

    static final String VALID =
            ":acme a :Courier ; :price 5.95 ; :maxKg 30 ; :zone :eu ; :until '2030-01-01'^^xsd:date .";
    static final String TWO_PRICES = VALID.replace("5.95", "5,95");

    private Carriers() {}

    static List<String> tags(String turtle) {
        return Description.read("d.ttl", (PREFIXES + turtle).getBytes(StandardCharsets.UTF_8)).tags().stream()
                .map(Tag::spelling)
                .toList();
    }

    static RegisterQuery query(String id, String turtle) {
        return new RegisterQuery(TestingCaller.instance(id, "carrier", "127.0.0.1", 7000), tags(turtle))
                .setLeaseMillis(300_000);
    }

    /** @param path the instance's id, and any parameters */
    static Answer register(TestingWeb web, String path, String turtle) {
        String json = JsonMapper.shared()
                .writeValueAsString(
                        Map.of("service", "carrier", "host", "127.0.0.1", "port", 7000, "tags", tags(turtle)));
        return web.send(web.request("/v1/instances/" + path)
                .header("content-type", "application/json")
                .PUT(BodyPublishers.ofString(json)));
    }

    /** @param path the ontology's IRI, and any parameters */
    static Answer upload(TestingWeb web, String path, String turtle, String... token) {
        var request = web.request("/v1/ontologies/" + path)
                .header("content-type", "text/turtle")
                .PUT(BodyPublishers.ofString(turtle));
        return web.send(token.length == 0 ? request : request.header("authorization", "Bearer " + token[0]));
    }
}
