// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Scope;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Statement;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.model.TokenLimits;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.OntologyLimits;
import io.tagbahn.semantics.OntologyReader;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Token restrictions, over an ontology of works of art and of money. */
class PermissionsTest {

    private static final String NS = "http://example.org/works#";

    private static final TermClosure CLOSURE = closure("""
            @prefix : <http://example.org/works#> .
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            @prefix owl: <http://www.w3.org/2002/07/owl#> .
            :Book rdfs:subClassOf :Work . :Novel rdfs:subClassOf :Book .
            :Tome owl:equivalentClass :Book .
            :dracula a :Novel .
            :Payment rdfs:subClassOf :Money .
            :Work rdfs:subClassOf :Thing . :Money rdfs:subClassOf :Thing .
            :pays owl:inverseOf :paidFor .
            """);

    private static TermClosure closure(String turtle) {
        return TermClosure.of(List.of(new OntologyParser(OntologyLimits.DEFAULT)
                .parse(
                        new Iri("http://example.org/works"),
                        RdfFormat.ofMediaType("text/turtle"),
                        turtle.getBytes(StandardCharsets.UTF_8))));
    }

    private static Principal limited(TokenLimits limits) {
        TokenRequest request = new TokenRequest(
                Set.of(Scope.READ, Scope.REGISTER, Scope.OPERATE), limits, Optional.empty(), Optional.empty());
        return new Principal(Token.create(request, "test", Instant.EPOCH, new SplittableRandom(1))
                .token());
    }

    private static final Principal BOOKS =
            limited(new TokenLimits(List.of(), List.of(), List.of(), List.of(new Iri(NS + "Book"))));
    private static final Principal SHOP =
            limited(new TokenLimits(List.of("till"), List.of("shop-"), List.of(), List.of()));

    private static void register(Principal caller, String name, String... tags) {
        Instance instance = Instance.of(new ServiceName(name), HostPort.parse("10.0.0.1:80"));
        List<Tag> read = Stream.of(tags).map(Tag::parse).toList();
        Permissions.register(instance, read, Permissions.NEW_REGISTRATION).check(caller, () -> CLOSURE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://example.org/works#Book",
                "http://example.org/works#Novel",
                "http://example.org/works#Tome",
                "http://example.org/works#dracula",
                "<http://example.org/works#Novel> <http://example.org/works#about> <http://example.org/works#Money>",
                "<http://example.org/works#Novel> a <http://example.org/works#Book>",
                "<http://example.org/works#Work> a <http://example.org/works#Novel>",
                "<http://www.w3.org/2002/07/owl#Thing> a <http://example.org/works#Book>",
                "<http://example.org/works#Novel> <http://example.org/works#paidFor> \"5\""
            })
    void conceptTokenRegistersNarrowerConcepts(String tag) {
        register(BOOKS, "svc", tag);
        assertThat(Permissions.mayRead(BOOKS, tag, () -> CLOSURE)).isTrue();
    }

    @Test
    void serviceNameIsAllowedOnlyWithATagOfTheConcept() {
        register(BOOKS, "svc", "svc", NS + "Novel");
        assertThat(Permissions.mayRead(BOOKS, "svc", () -> CLOSURE)).isFalse();
        assertThatThrownBy(() -> register(BOOKS, "svc", "svc")).hasMessageContaining("'svc' without a tag");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://example.org/works#Work",
                "http://example.org/works#Thing",
                "http://example.org/works#Payment",
                "http://example.org/works#unknown",
                "<http://example.org/works#Payment> <http://example.org/works#about> <http://example.org/works#Book>",
                "<http://example.org/works#Novel> a <http://example.org/works#Payment>",
                "<http://example.org/works#Payment> a <http://example.org/works#Novel>",
                "<http://example.org/works#Book> a <http://example.org/works#Work>",
                "<http://example.org/works#unknown> a <http://example.org/works#Novel>",
                "<http://example.org/works#Novel> <http://example.org/works#paidFor> <http://example.org/works#Payment>",
                "payments"
            })
    void tokenForAConceptRegistersNothingElse(String tag) {
        assertThatThrownBy(() -> register(BOOKS, "svc", NS + "Novel", tag))
                .isInstanceOf(Unauthorized.class)
                .hasMessageContaining(Tag.parse(tag).spelling())
                .hasMessageContaining(NS + "Book");
    }

    @Test
    void serviceNameThatIsAlsoAConceptCountsAsAConcept() {
        register(BOOKS, NS + "Novel");
        assertThatThrownBy(() -> register(BOOKS, NS + "Payment")).isInstanceOf(Unauthorized.class);
    }

    @Test
    void nameTokenRegistersItsNamesWithAnyConcept() {
        register(SHOP, "till", NS + "Payment", "shop-2");
        register(SHOP, "shop-1");
        for (String name : List.of("tills", "til", "xshop-1", "payments")) {
            assertThatThrownBy(() -> register(SHOP, name)).isInstanceOf(Unauthorized.class);
            assertThatThrownBy(() -> register(SHOP, "till", name)).isInstanceOf(Unauthorized.class);
        }
    }

    @Test
    void nameWithAColonIsANameEvenIfItLooksLikeAnIri() {
        register(SHOP, "shop-1:v1", "shop-2:v1", "urn:isbn:1");
        assertThatThrownBy(() -> register(SHOP, "till", "payments:v1")).isInstanceOf(Unauthorized.class);
        Permissions.readTags(List.of("shop-1:v1")).check(SHOP, () -> CLOSURE);
        assertThat(Permissions.mayRead(SHOP, "shop-1:v1", () -> CLOSURE)).isTrue();
        assertThat(Permissions.mayRead(SHOP, "payments:v1", () -> CLOSURE)).isFalse();
    }

    @Test
    void defaultIdOfAnotherServiceCannotBeTaken() {
        Instance till = Instance.of(new ServiceName("till"), HostPort.parse("10.0.0.1:80"));
        for (String id : List.of("shop-1/10.0.0.1:80", "payments/1", "10.0.0.1:80", "http://10.0.0.1:80")) {
            Permissions.register(till.withId(new InstanceId(id)), List.of(), Permissions.NEW_REGISTRATION)
                    .check(SHOP, () -> CLOSURE);
        }
        Permission foreign = Permissions.register(
                till.withId(new InstanceId("payments/10.0.0.1:80")), List.of(), Permissions.NEW_REGISTRATION);
        assertThatThrownBy(() -> foreign.check(SHOP, () -> CLOSURE)).isInstanceOf(Unauthorized.class);
    }

    @Test
    void statementPrefixGrantsNoConceptThatItDoesNotName() {
        String typed = "<http://typed/x> <" + Statement.RDF_TYPE.value() + "> <" + NS;
        Principal shop = limited(new TokenLimits(List.of(), List.of(), List.of("<http://shop/", typed), List.of()));
        register(shop, "svc", "<http://shop/x> <http://p/q> <" + NS + "Payment>", typed + "Book>");
        for (String predicate : List.of("a", "<" + NS + "pays>")) {
            assertThatThrownBy(() -> register(shop, "svc", "<http://shop/x> " + predicate + " <" + NS + "Payment>"))
                    .isInstanceOf(Unauthorized.class);
        }
    }

    @Test
    void nameAndTagLimitsBothApply() {
        Principal both = limited(
                new TokenLimits(List.of("books"), List.of(), List.of("http://other/"), List.of(new Iri(NS + "Book"))));
        register(both, "books", NS + "Novel", "http://other/x", "<http://other/y> <http://p/q> <http://z/>");
        assertThatThrownBy(() -> register(both, "other", NS + "Novel")).isInstanceOf(Unauthorized.class);
        assertThatThrownBy(() -> register(both, "books", NS + "Payment")).isInstanceOf(Unauthorized.class);
        assertThatThrownBy(() -> register(both, "books", "http://othe/x")).isInstanceOf(Unauthorized.class);
        assertThatThrownBy(() -> register(both, "books", "<http://other/y> a <" + NS + "Payment>"))
                .isInstanceOf(Unauthorized.class);
    }

    @Test
    void limitedTokenReadsOnlyWithinItsLimits() {
        Permissions.readName("till").check(SHOP, () -> CLOSURE);
        Permissions.readTags(List.of("shop-9", "till")).check(SHOP, () -> CLOSURE);
        Permissions.readTags(List.of(NS + "Novel")).check(BOOKS, () -> CLOSURE);
        Permissions.readPattern(TagPattern.parse(NS + "Book")).check(BOOKS, () -> CLOSURE);
        Permissions.readPattern(TagPattern.parse("<" + NS + "Novel> <" + NS + "about> *"))
                .check(BOOKS, () -> CLOSURE);

        List<Permission> outside = List.of(
                Permissions.readName("payments"),
                Permissions.readTags(List.of("till", NS + "Payment")),
                Permissions.readPattern(TagPattern.parse(NS + "Payment")),
                Permissions.readPattern(TagPattern.parse("* <" + NS + "about> <" + NS + "Book>")),
                Permissions.readAll("the catalogue"));
        for (Permission demand : outside) {
            assertThatThrownBy(() -> demand.check(SHOP, () -> CLOSURE)).isInstanceOf(Unauthorized.class);
        }
        assertThatThrownBy(() -> Permissions.readName("svc").check(BOOKS, () -> CLOSURE))
                .isInstanceOf(Unauthorized.class);
        assertThatThrownBy(() ->
                        Permissions.readPattern(TagPattern.parse(NS + "Work")).check(BOOKS, () -> CLOSURE))
                .isInstanceOf(Unauthorized.class);
    }

    @Test
    void registrationOfAnotherServiceCannotBeChanged() {
        Instance stored = Instance.of(new ServiceName("payments"), HostPort.parse("10.0.0.1:80"));
        assertThatThrownBy(() -> Permissions.modify(stored, List.of("payments"), Permissions.NEW_REGISTRATION)
                        .check(SHOP, () -> CLOSURE))
                .isInstanceOf(Unauthorized.class)
                .hasMessageNotContaining("payments");
        assertThatThrownBy(() -> Permissions.modify(
                                stored, List.of(NS + "Payment", "payments"), Permissions.NEW_REGISTRATION)
                        .check(BOOKS, () -> CLOSURE))
                .isInstanceOf(Unauthorized.class);
        Permissions.modify(stored, List.of(NS + "Novel", "payments"), Permissions.NEW_REGISTRATION)
                .check(BOOKS, () -> CLOSURE);
    }

    @Test
    void conceptLimitAllowsItsConceptTagsButNoServiceOfThatName() {
        String taxonomy = "ontology: http://example.org/works\nconcepts: {Book: {}, Novel: {is-a: Book}, Money: {}}\n";
        Principal caller =
                limited(new TokenLimits(List.of("till"), List.of(), List.of(), List.of(new Iri(NS + "Book"))));
        TermClosure on = taxonomy(taxonomy + "concept-tags: true");

        registration("till", "Novel").check(caller, () -> on);

        assertThatThrownBy(() -> registration("till", "Money").check(caller, () -> on))
                .isInstanceOf(Unauthorized.class);
        assertThatThrownBy(() -> registration("Novel", "Book").check(caller, () -> on))
                .isInstanceOf(Unauthorized.class);
        assertThatThrownBy(() -> registration("till", "Novel").check(caller, () -> taxonomy(taxonomy)))
                .isInstanceOf(Unauthorized.class);
    }

    private static TermClosure taxonomy(String yaml) {
        return TermClosure.of(List.of(
                new OntologyReader().read(yaml.getBytes(StandardCharsets.UTF_8)).ontology()));
    }

    private static Permission registration(String name, String tag) {
        return Permissions.register(
                Instance.of(new ServiceName(name), HostPort.parse("10.0.0.1:80")),
                List.of(Tag.parse(tag)),
                Permissions.NEW_REGISTRATION);
    }

    @Test
    void managingTokensRequiresAnUnlimitedOperateToken() {
        assertThatThrownBy(() -> Permissions.MANAGE_TOKENS.check(SHOP, () -> CLOSURE))
                .isInstanceOf(Unauthorized.class);
        Permissions.MANAGE_TOKENS.check(limited(TokenLimits.NONE), () -> CLOSURE);
    }

    @Test
    void ontologyTokenCannotBeLimited() {
        assertThatThrownBy(() -> new TokenRequest(
                        Set.of(Scope.ONTOLOGY),
                        new TokenLimits(List.of("x"), List.of(), List.of(), List.of()),
                        Optional.empty(),
                        Optional.empty()))
                .isInstanceOf(InvalidArgument.class);
    }
}
