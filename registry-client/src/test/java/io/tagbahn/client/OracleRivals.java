// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.SelectorOracle.Host;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.jena.graph.Node;
import org.apache.jena.graph.NodeFactory;
import org.apache.jena.graph.Triple;
import org.apache.jena.riot.out.NodeFmtLib;
import org.apache.jena.vocabulary.RDF;

/** Tells the {@link SelectorOracle} whose statements count for a host, and what a query sees of that host's rivals. */
final class OracleRivals {

    /** The ways in which the drawn queries look at rivals. */
    private static final Pattern RIVAL_OFFERS =
            Pattern.compile("\\?rival :offers \\[ :currency :\\w+ ; :fee (\\?\\w+) ]");

    private static final Pattern RIVAL_DAYS = Pattern.compile("\\[] :days (\\?\\w+)");
    private static final Pattern RANKING = Pattern.compile("SELECT (?:DISTINCT )?\\?provider ([^S]*?)LIMIT");
    private static final Pattern COMPARED = Pattern.compile("(:\\w+) [?\\[]| a (:\\w+)");

    private final Collection<Host> hosts;
    private final Set<Integer> drained;
    private final UnaryOperator<Node> names;

    OracleRivals(Collection<Host> hosts, Set<Integer> drained, UnaryOperator<Node> names) {
        this.hosts = hosts;
        this.drained = Set.copyOf(drained);
        this.names = names;
    }

    private Node term(String name) {
        return names.apply(NodeFactory.createURI(TestShop.NS + name.replace(":", "")));
    }

    private boolean isUp(Host host) {
        return !drained.contains(host.port());
    }

    private Stream<Triple> factsOf(Host host) {
        return host.statements().stream()
                .map(fact -> Triple.create(
                        names.apply(fact.getSubject()),
                        names.apply(fact.getPredicate()),
                        names.apply(fact.getObject())));
    }

    /** Returns what the hosts that are up have stated. */
    List<Triple> liveStatements() {
        return hosts.stream().filter(this::isUp).flatMap(this::factsOf).toList();
    }

    List<Triple> statementsFor(Host host) {
        return hosts.stream()
                .flatMap(author -> factsOf(author).filter(fact -> author.equals(host) || counts(fact, author, host)))
                .toList();
    }

    private boolean counts(Triple fact, Host author, Host host) {
        Node resource = fact.getSubject();
        Node authorsProvider = term(author.provider());
        boolean isDescribed = factsOf(host).anyMatch(own -> own.getSubject().equals(resource));
        if (author.provider().equals(host.provider())) {
            return !isDescribed && !(author.hasDescription() && fact.getObject().equals(authorsProvider));
        } else if (!isDescribed || (author.hasDescription() && resource.equals(authorsProvider))) {
            return true;
        } else if (!isUp(author)) {
            return resource.equals(term(host.provider())) && isSurelyForeign(fact, host);
        }
        List<Host> service = hosts.stream()
                .filter(other -> isUp(other) && other.service().equals(author.service()))
                .toList();
        boolean hasCopy = !resource.equals(term(host.provider()))
                && service.stream().anyMatch(other -> refersTo(other, resource))
                && service.stream()
                        .anyMatch(other ->
                                !Collections.disjoint(propertiesOf(other, resource), propertiesOf(host, resource)));
        return !hasCopy && service.stream().noneMatch(other -> other.provider().equals(host.provider()));
    }

    /** The registry does not list a drained author, so any version of the provider that may be drained could be that author. */
    private boolean isSurelyForeign(Triple fact, Host host) {
        return !host.statements().contains(fact.getSubject(), fact.getPredicate(), Node.ANY)
                && hosts.stream()
                        .filter(version -> version.provider().equals(host.provider()))
                        .allMatch(version -> version.hasDescription()
                                && hosts.stream()
                                        .anyMatch(replica -> isUp(replica)
                                                && replica.statements().equals(version.statements())));
    }

    /** A description gives its provider an IRI for each version, which is another resource than the one that other hosts speak of. */
    private Stream<Triple> sharedFactsOf(Host host, Node resource) {
        return host.hasDescription() && resource.equals(term(host.provider())) ? Stream.empty() : factsOf(host);
    }

    private boolean refersTo(Host host, Node resource) {
        return sharedFactsOf(host, resource)
                .anyMatch(fact -> fact.getSubject().equals(resource)
                        ? fact.getObject().equals(term(host.provider())) && !resource.equals(fact.getObject())
                        : fact.getObject().equals(resource));
    }

    private Set<Node> propertiesOf(Host host, Node resource) {
        return sharedFactsOf(host, resource)
                .filter(fact ->
                        fact.getSubject().equals(resource) || fact.getObject().equals(resource))
                .map(Triple::getPredicate)
                .filter(property -> !property.equals(RDF.Nodes.type))
                .collect(Collectors.toSet());
    }

    /** Returns a test for the triples by which a query compares providers. */
    Predicate<Triple> comparedBy(String where) {
        List<String> parts = new ArrayList<>();
        RANKING.matcher(where).results().forEach(ranking -> parts.add(ranking.group(1)));
        RIVAL_DAYS.matcher(where).results().forEach(rivals -> parts.add(rivals.group()));
        RIVAL_OFFERS.matcher(where).results().forEach(rivals -> {
            boolean isAggregate = where.startsWith(") { ", rivals.start() - 4);
            parts.add(":offers ? :fee ?" + (isAggregate ? " :currency ?" : ""));
        });
        List<Triple> patterns = COMPARED.matcher(String.join(" ", parts))
                .results()
                .map(pattern -> pattern.group(1) != null
                        ? Triple.create(Node.ANY, term(pattern.group(1)), Node.ANY)
                        : Triple.create(Node.ANY, RDF.Nodes.type, term(pattern.group(2))))
                .toList();
        return triple -> patterns.stream().anyMatch(pattern -> pattern.matches(triple));
    }

    /**
     * Replaces the patterns about rivals with the values that each rival has in its own graph. An aggregate also counts the other versions of
     * the host's own provider.
     *
     * @param values returns what a group of patterns binds to {@code ?value} in the graph of a host
     */
    String withRivalsOf(Host host, String where, BiFunction<Host, String, List<Node>> values) {
        UnaryOperator<String> ofOwnGraph = pattern -> "{ " + pattern.replaceAll("\\?[xyz]\\d", "?value") + " }";
        String withOffers = RIVAL_OFFERS.matcher(where).replaceAll(pattern -> {
            boolean isAggregate = where.startsWith(") { ", pattern.start() - 4);
            return table(
                    pattern,
                    hosts.stream()
                            .filter(this::isUp)
                            .filter(rival -> isAggregate
                                    || rival.equals(host)
                                    || !rival.provider().equals(host.provider()))
                            .flatMap(rival -> values
                                    .apply(
                                            rival,
                                            ofOwnGraph.apply(pattern.group().replace("?rival", ":" + rival.provider())))
                                    .stream()));
        });
        return RIVAL_DAYS
                .matcher(withOffers)
                .replaceAll(pattern -> withOffers.startsWith(") { ", pattern.start() - 4)
                        ? table(
                                pattern,
                                hosts.stream()
                                        .filter(this::isUp)
                                        .flatMap(rival ->
                                                values.apply(rival, ofOwnGraph.apply(pattern.group())).stream()))
                        : pattern.group());
    }

    private static String table(MatchResult pattern, Stream<Node> values) {
        return Matcher.quoteReplacement(values.distinct()
                .map(NodeFmtLib::strNT)
                .collect(Collectors.joining(" ", "VALUES " + pattern.group(1) + " { ", " }")));
    }
}
