// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.Authors;
import io.tagbahn.server.protocol.OntologyHead;
import io.tagbahn.server.protocol.OntologyHeads;
import io.tagbahn.wire.WireOntology;
import java.util.List;
import java.util.Optional;

/** Maps the ontology versions that nodes exchange to and from their Thrift types. */
final class WireOntologyHead {

    private WireOntologyHead() {}

    static io.tagbahn.thrift.peer.OntologyHead toWire(OntologyHead head) {
        return new io.tagbahn.thrift.peer.OntologyHead(
                        head.iri(), head.version(), head.contentHash(), head.mediaType(), head.bytes())
                .setAuthor(head.author().isEmpty() ? null : head.author());
    }

    /** @throws InvalidArgument if the IRI or the size is invalid */
    static OntologyHead fromWire(io.tagbahn.thrift.peer.OntologyHead wire) {
        WireOntology.iri(wire.getIri());
        if (wire.getBytes() < 0) {
            throw new InvalidArgument("bytes", "must be at least 0, got " + wire.getBytes());
        }
        return new OntologyHead(
                wire.getIri(),
                wire.getVersion(),
                wire.getContentHash(),
                wire.getMediaType(),
                wire.getBytes(),
                Authors.checked(wire.getAuthor()));
    }

    static io.tagbahn.thrift.peer.OntologyHeads toWire(OntologyHeads heads) {
        List<io.tagbahn.thrift.peer.OntologyHead> wire =
                heads.heads().stream().map(WireOntologyHead::toWire).toList();
        return new io.tagbahn.thrift.peer.OntologyHeads(WirePeer.toWire(heads.node()), heads.digest(), wire)
                .setHistory(heads.history().orElse(null));
    }

    static OntologyHeads fromWire(io.tagbahn.thrift.peer.OntologyHeads wire) {
        List<OntologyHead> heads =
                wire.getHeads().stream().map(WireOntologyHead::fromWire).toList();
        return new OntologyHeads(
                WirePeer.fromWire(wire.getNode()), wire.getDigest(), heads, Optional.ofNullable(wire.getHistory()));
    }
}
