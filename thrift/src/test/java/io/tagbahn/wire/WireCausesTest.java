// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Diagnostic;
import io.tagbahn.model.Diagnostics;
import io.tagbahn.model.ErrorCause;
import io.tagbahn.model.Freshness;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.QueryResult;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ReleasedMessages;
import io.tagbahn.model.Signal;
import io.tagbahn.text.TermWarnings;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.TermWarning;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WireCausesTest {

    @Test
    void causeOfAnErrorCrossesTheWireWhateverItsMessage() {
        for (RegistryException error : List.of(new NotFound("no"), new InvalidArgument("id", "no"), overloaded("no"))) {
            for (ErrorCause cause :
                    List.of(ErrorCause.UNKNOWN_NAMESPACE, ErrorCause.OVERRIDE_LIMIT, ErrorCause.HEAP_LIMIT)) {
                assertThat(received(error.dueTo(cause))).containsExactly(cause);
            }
            assertThat(received(error)).isEmpty();
        }
    }

    @Test
    void errorsOfReleasedNodesAreRecognized() {
        assertThat(received(new NotFound("namespace 'qa' does not exist; it has just been deleted")))
                .containsExactly(ErrorCause.UNKNOWN_NAMESPACE);
        assertThat(received(new InvalidArgument(
                        "instanceId",
                        "set some instances back to UP and clear their weights, or raise limits.operator-statuses")))
                .containsExactly(ErrorCause.OVERRIDE_LIMIT);
        assertThat(received(overloaded("the ontology needs more memory than this node has free in its heap of 64 MiB")))
                .containsExactly(ErrorCause.HEAP_LIMIT);
    }

    @Test
    void warningsOfAReceiptDecideOnlyIfItsNodeIsOfAnEarlierRelease() {
        io.tagbahn.thrift.OntologyReceipt warned = receipt("not in effect: superseded by a later change", false);

        assertThat(WireOntology.fromWire(receipt("other words", true)).superseded())
                .isTrue();
        assertThat(WireOntology.fromWire(warned).superseded()).isFalse();
        warned.unsetSuperseded();
        assertThat(WireOntology.fromWire(warned).superseded()).isTrue();
    }

    private static io.tagbahn.thrift.OntologyReceipt receipt(String warning, boolean superseded) {
        OntologyInfo info = new OntologyInfo(new Iri("urn:shop"), "", 1, 0, 0, 0);
        return WireOntology.toWire(
                new OntologyReceipt(info, List.of(warning), Optional.empty(), Optional.empty(), false, superseded));
    }

    @Test
    void kindOfADiagnosticCrossesTheWireWhateverItsText() {
        List<Diagnostic> sent = List.of(
                Diagnostic.hint("the term 'a' only looks like a warning"),
                Diagnostic.meaningless("b", "one"),
                Diagnostic.unknown("c", "two"),
                Diagnostic.doubtful("d", "three"));
        QueryResult result =
                new QueryResult(List.of(), 0, "v", Diagnostics.ofEntries(sent), DegradedReason.NONE, Freshness.NOW);

        assertThat(Diagnostics.from(WireQuery.fromWire(WireQuery.toWire(result)).diagnostics())
                        .entries())
                .isEqualTo(sent);
    }

    @Test
    void diagnosticsOfReleasedNodesAreRecognized() {
        Diagnostics released = Diagnostics.ofEntries(List.of(
                Diagnostic.hint("no ontology knows urn:a: it matches only itself"),
                Diagnostic.meaningless(
                        "b", "the term 'b' is not a concept, and no available instance has it as its name or as a tag"),
                Diagnostic.unknown(
                        "c",
                        "the term 'c' is unknown: no ontology and no visible tag has it (a limited token may hide tags)"),
                Diagnostic.doubtful("d", "the term 'd' is deprecated: the concept is now named 'e'")));

        assertThat(WireDiagnostics.fromWire(List.copyOf(released), null).entries())
                .isEqualTo(released.entries());
    }

    @Test
    void warningsKeepTheWordsThatReleasedClientsLookFor() {
        assertThat(ReleasedMessages.diagnostic(TermWarnings.about("a", TermWarnings.MEANINGLESS))
                        .kind())
                .isEqualTo(Diagnostic.Kind.MEANINGLESS_TERM);
        assertThat(ReleasedMessages.diagnostic(TermWarnings.about("a", TermWarnings.UNKNOWN))
                        .kind())
                .isEqualTo(Diagnostic.Kind.UNKNOWN_TERM);
    }

    @Test
    void warningWithoutATextIsIgnored() {
        assertThat(WireDiagnostics.fromWire(List.of("one"), List.of(new TermWarning(-1, "a"), new TermWarning(1, "b")))
                        .entries())
                .containsExactly(Diagnostic.hint("one"));
    }

    private static Overloaded overloaded(String message) {
        return new Overloaded(message, Signal.STOP, Optional.empty());
    }

    private static List<ErrorCause> received(RegistryException sent) {
        RegistryException error = WireErrors.error(
                        WireErrors.fail(new Discovery.setStatus_result(), sent).orElseThrow())
                .orElseThrow();
        return Stream.of(ErrorCause.values()).filter(error::isDueTo).toList();
    }
}
