// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TagbahnTargetTest {

    private static TagbahnTarget parsed(String text) {
        return TagbahnTarget.parse(URI.create(text));
    }

    @Test
    void plainNameIsAService() {
        TagbahnTarget target = parsed("tagbahn:///books");
        assertThat(target.hosts()).isEqualTo(CallTarget.named("books"));
        assertThat(target.registry()).isEmpty();
        assertThat(target.authority()).isEqualTo("books");
        assertThat(target.port()).isEqualTo("grpc");
    }

    @Test
    void nodeNamedInTheTargetIsUsed() {
        assertThat(parsed("tagbahn://[::1]:21300/books").registry()).contains(HostPort.parse("[::1]:21300"));
    }

    @Test
    void targetRoundTrips() {
        String iri = "http://example.org/obras?a=1&b=c+d#Livro";
        TagbahnTarget concept = parsed(TagbahnTarget.concept(iri));
        assertThat(concept.hosts()).isEqualTo(CallTarget.concept(iri));
        assertThat(concept.authority()).isEqualTo("Livro");
        String statement = "<http://example.org/a> * \"é\"";
        assertThat(parsed(TagbahnTarget.statement(statement)).hosts()).isEqualTo(CallTarget.concept(statement));
        assertThat(parsed(TagbahnTarget.name("a name/with all")).hosts())
                .isEqualTo(CallTarget.named("a name/with all"));
    }

    @Test
    void queryParametersAreParsed() {
        assertThat(parsed("tagbahn:///?concept=urn:a&mode=any&subjects=true&port=admin&authority=a.example"))
                .satisfies(target -> {
                    assertThat(target.hosts())
                            .isEqualTo(new CallTarget.Meant(MatchQuery.of(TagPattern.parse("urn:a"))
                                    .inMode(MatchMode.ANY)
                                    .withSubjects()));
                    assertThat(target.port()).isEqualTo("admin");
                    assertThat(target.authority()).isEqualTo("a.example");
                });
        assertThat(parsed("tagbahn:///?tag=urn:a&tag=urn:b").hosts())
                .isEqualTo(new CallTarget.Tagged(List.of("urn:a", "urn:b")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tagbahn:/// | names no service",
                "tagbahn:///?mode=any | names no service",
                "tagbahn:///books?concept=urn:a | specify only one",
                "tagbahn:///books?mode=any | require a concept",
                "tagbahn:///?concept=urn:a&tag=urn:b | specify only one",
                "tagbahn:///?concept=urn:a&concept=urn:b | 2 values for concept",
                "tagbahn:///?concept=urn:a&mode=exact | must be one of specialise, cover, any",
                "tagbahn:///?konzept=urn:a | one of the keys authority, concept",
                "tagbahn://node/books | PORT",
            })
    void invalidTargetIsRejectedWithAReason(String text, String why) {
        assertThatThrownBy(() -> parsed(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(text)
                .hasMessageContaining(why);
    }

    @Test
    void namespaceIsAParameterAndDoesNotChangeTheAuthority() {
        TagbahnTarget target = parsed("tagbahn:///books?namespace=staging");
        assertThat(target.hosts()).isEqualTo(CallTarget.named("books").inNamespace("staging"));
        assertThat(target.authority()).isEqualTo("books");
        assertThatThrownBy(() -> parsed("tagbahn:///books?namespace=Staging"))
                .hasMessageContaining("did you mean 'staging'");
        assertThat(TagbahnNameResolverProvider.config("127.0.0.1:1", Map.of("TAGBAHN_NAMESPACE", "staging"))
                        .namespace())
                .contains(new Namespace("staging"));
    }
}
