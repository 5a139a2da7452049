// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Iri;
import io.tagbahn.model.OntologyEffect;
import io.tagbahn.model.OntologyInfo;
import io.tagbahn.model.OntologyReceipt;
import java.util.Optional;

/** Maps ontology metadata to and from its Thrift types. */
public final class WireOntology {

    private WireOntology() {}

    /** @throws InvalidArgument with field {@code iri} */
    public static Iri iri(String text) {
        try {
            return new Iri(text);
        } catch (InvalidArgument e) {
            throw e.at("iri");
        }
    }

    public static io.tagbahn.thrift.OntologyInfo toWire(OntologyInfo info) {
        return new io.tagbahn.thrift.OntologyInfo(
                info.iri().value(),
                info.contentHash(),
                info.version(),
                info.triples(),
                info.concepts(),
                info.properties());
    }

    public static OntologyInfo fromWire(io.tagbahn.thrift.OntologyInfo wire) {
        return new OntologyInfo(
                iri(wire.getIri()),
                wire.getContentHash(),
                wire.getVersion(),
                wire.getTriples(),
                wire.getConcepts(),
                wire.getProperties());
    }

    public static io.tagbahn.thrift.OntologyReceipt toWire(OntologyReceipt receipt) {
        io.tagbahn.thrift.OntologyReceipt wire =
                new io.tagbahn.thrift.OntologyReceipt(toWire(receipt.info()), receipt.warnings());
        receipt.effect()
                .ifPresent(effect -> wire.setEffect(new io.tagbahn.thrift.OntologyEffect(
                        effect.tagsGaining(), effect.tagsLosing(), effect.examples())));
        return wire;
    }

    public static OntologyReceipt fromWire(io.tagbahn.thrift.OntologyReceipt wire) {
        return new OntologyReceipt(
                fromWire(wire.getInfo()),
                wire.getWarnings(),
                Optional.ofNullable(wire.getEffect())
                        .map(effect -> new OntologyEffect(
                                effect.getTagsGaining(), effect.getTagsLosing(), effect.getExamples())));
    }
}
