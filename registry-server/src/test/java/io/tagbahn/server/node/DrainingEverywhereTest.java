// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static io.tagbahn.server.node.TestingWeb.encoded;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.thrift.ServicePeer;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/** Queries the case study through every API, over real sockets, while one host drains and returns. */
@Tag("extended")
class DrainingEverywhereTest {

    private static final String OBRAS = "http://example.org/obras";
    private static final String HORROR = statement("Obra", "temUmGenero", "Terror");
    private static final String BOOKS = "172.17.0.11";
    private static final String FILMS = "172.17.0.12";

    private static final String SELECT = "PREFIX tb: <https://tagbahn.io/ns#> SELECT ?host WHERE { ";
    private static final String BY_STATUS = SELECT + "?instance tb:status tb:Up ; tb:host ?host . }";
    private static final String BY_MEANING = SELECT + "?tag tb:satisfies \"" + HORROR
            + "\" . ?instance tb:tag ?tag ; tb:status tb:Up ; tb:host ?host . }";

    @Test
    void drainingAndRecoveryAreImmediatelyVisibleThroughEveryApi(@TempDir Path folder) throws IOException {
        Map<String, String> settings = Map.of(
                "dns.listen", "127.0.0.1:0",
                "sparql.copy-age", "1h", // so that cache expiry does not explain a change
                "dns.concepts", "works=" + OBRAS + "#Obra");
        try (Node node = TestNodes.start(folder, settings);
                TestingCaller caller = new TestingCaller(node.address());
                TestingDns dns = new TestingDns(node.dnsAddress().orElseThrow())) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            caller.putOntology(OBRAS, caseStudy());
            caller.register(
                    instance("books", "books", BOOKS, 80),
                    statement("Obra", "a", "Livro"),
                    statement("Livro", "temUmGenero", "Terror"));
            caller.register(
                    instance("films", "films", FILMS, 80),
                    statement("Obra", "a", "Filme"),
                    statement("Filme", "temUmGenero", "Terror"));

            ways(caller, web, dns).forEach((way, hosts) -> {
                assertThat(hosts.get()).as(way).containsExactlyInAnyOrder(BOOKS, FILMS);
                say(web, "draining");
                assertThat(hosts.get()).as("%s, draining", way).containsExactly(FILMS);
                say(web, "up");
                assertThat(hosts.get()).as("%s, up again", way).containsExactlyInAnyOrder(BOOKS, FILMS);
            });
            say(web, "draining");
            ways(caller, web, dns)
                    .forEach((way, hosts) -> assertThat(hosts.get())
                            .as("%s, draining for a while", way)
                            .containsExactly(FILMS));
        }
    }

    /** As the console does. */
    private static void say(TestingWeb web, String status) {
        assertThat(web.put("/v1/instances/books/status", "{'status':'" + status + "','reason':'disk is full'}")
                        .status())
                .isEqualTo(204);
    }

    private static Map<String, Supplier<Collection<String>>> ways(
            TestingCaller caller, TestingWeb web, TestingDns dns) {
        String[] tags = {statement("Livro", "temUmGenero", "Terror"), statement("Filme", "temUmGenero", "Terror")};
        Map<String, Supplier<Collection<String>>> ways = new LinkedHashMap<>();
        ways.put("Thrift by name", () -> union(discovered(caller, "books"), discovered(caller, "films")));
        ways.put(
                "Thrift by tag",
                () -> caller.tagDiscover(tags).values().stream()
                        .flatMap(DrainingEverywhereTest::hosts)
                        .collect(Collectors.toSet()));
        ways.put(
                "Thrift by meaning",
                () -> caller.semanticDiscover(HORROR).getMatches().stream()
                        .flatMap(match -> hosts(match.getPeers()))
                        .collect(Collectors.toSet()));
        ways.put(
                "HTTP by name",
                () -> union(
                        values(web.get("/v1/services/books/instances").json(), "host"),
                        values(web.get("/v1/services/films/instances").json(), "host")));
        ways.put(
                "HTTP by tag",
                () -> values(
                        web.get("/v1/lookups?tag=" + encoded(tags[0]) + "&tag=" + encoded(tags[1]))
                                .json(),
                        "host"));
        ways.put(
                "HTTP by meaning",
                () -> values(web.get("/v1/matches?statement=" + encoded(HORROR)).json(), "host"));
        ways.put(
                "targets for Prometheus",
                () -> StreamSupport.stream(web.get("/v1/sd").json().spliterator(), false)
                        .map(each -> each.path("targets").get(0).asString().replace(":80", ""))
                        .collect(Collectors.toSet()));
        ways.put("SPARQL by meaning", () -> selected(web, BY_MEANING));
        ways.put("SPARQL by status", () -> selected(web, BY_STATUS));
        ways.put(
                "DNS by name",
                () -> union(addresses(dns, "books.service.tagbahn."), addresses(dns, "films.service.tagbahn.")));
        ways.put("DNS by concept", () -> addresses(dns, "works.concept.tagbahn."));
        ways.put(
                "DNS, ports",
                () -> dns.udp("works.concept.tagbahn.", Type.SRV).message().getSection(Section.ADDITIONAL).stream()
                        .filter(record -> record.getType() == Type.A)
                        .map(Record::rdataToString)
                        .collect(Collectors.toSet()));
        return ways;
    }

    private static Set<String> selected(TestingWeb web, String query) {
        return web.send(web.request("/v1/sparql")
                        .header("content-type", "application/sparql-query")
                        .header("accept", "text/csv")
                        .POST(HttpRequest.BodyPublishers.ofString(query)))
                .response()
                .body()
                .lines()
                .skip(1)
                .collect(Collectors.toSet());
    }

    private static Set<String> discovered(TestingCaller caller, String name) {
        try {
            return hosts(caller.discover(name)).collect(Collectors.toSet());
        } catch (NoPeersAvailable e) {
            return Set.of();
        }
    }

    private static Stream<String> hosts(List<ServicePeer> peers) {
        return peers.stream().map(peer -> peer.getInstance().getHost());
    }

    private static Set<String> values(JsonNode json, String field) {
        return Set.copyOf(json.findValuesAsString(field));
    }

    private static Set<String> addresses(TestingDns dns, String name) {
        return dns.udp(name, Type.A).answers().stream()
                .map(Record::rdataToString)
                .collect(Collectors.toSet());
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        Set<String> all = new TreeSet<>(some);
        all.addAll(others);
        return all;
    }

    private static String statement(String s, String p, String o) {
        String predicate = p.equals("a") ? "a" : "<" + OBRAS + "#" + p + ">";
        return "<" + OBRAS + "#" + s + "> " + predicate + " <" + OBRAS + "#" + o + ">";
    }

    private static String caseStudy() throws IOException {
        try (InputStream in = Node.class.getResourceAsStream("/io/tagbahn/casestudy/obras.ttl")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
