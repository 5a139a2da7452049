// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.server.edge.WireQueries;
import io.tagbahn.server.inference.MeaningSince;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.watch.OpenWatch;
import io.tagbahn.server.watch.WatchPeer;
import io.tagbahn.server.watch.WatchTarget;
import io.tagbahn.thrift.peer.OpenWatches;
import io.tagbahn.wire.WireQuery;
import java.util.List;
import java.util.Map;

/** Maps a node's open watches to and from their Thrift types. */
final class WireWatches {

    private WireWatches() {}

    static OpenWatches toWire(WatchPeer.Listing listing) {
        return new OpenWatches(
                listing.watches().stream().map(WireWatches::toWire).toList(), listing.omitted());
    }

    private static io.tagbahn.thrift.peer.OpenWatch toWire(OpenWatch watch) {
        var wire = new io.tagbahn.thrift.peer.OpenWatch()
                .setConditions(Map.of())
                .setTags(List.of())
                .setSince(MeaningSince.NOW.version())
                .setNamespaces(watch.namespaces().stream().map(Namespace::name).toList())
                .setTokenId(watch.tokenId())
                .setCallers(watch.callers());
        if (watch.target() instanceof WatchTarget.Query query) {
            return wire.setTarget(io.tagbahn.thrift.WatchTarget.query(WireQuery.toWire(query.query())))
                    .setSince(query.since().version());
        }
        if (watch.target() instanceof WatchTarget.Semantic semantic) {
            return wire.setTarget(io.tagbahn.thrift.WatchTarget.semantic(WireQueries.toWire(semantic.query())))
                    .setConditions(semantic.selector().where().conditions())
                    .setTags(semantic.selector().tags().stream()
                            .map(Tag::spelling)
                            .toList())
                    .setSince(semantic.since().version());
        }
        WatchTarget.Entries exact = (WatchTarget.Entries) watch.target();
        return wire.setTarget(io.tagbahn.thrift.WatchTarget.serviceTags(exact.entries()))
                .setConditions(exact.where().conditions());
    }

    /** @throws InvalidArgument if a watch is malformed */
    static WatchPeer.Listing fromWire(OpenWatches wire) {
        return new WatchPeer.Listing(
                wire.getWatches().stream().map(WireWatches::fromWire).toList(), wire.getOmitted());
    }

    private static OpenWatch fromWire(io.tagbahn.thrift.peer.OpenWatch wire) {
        if (wire.getNamespaces().isEmpty()) {
            throw new InvalidArgument("namespaces", "must not be empty");
        }
        return new OpenWatch(
                target(wire),
                wire.getNamespaces().stream().map(Namespace::new).toList(),
                wire.getTokenId(),
                wire.getCallers());
    }

    private static WatchTarget target(io.tagbahn.thrift.peer.OpenWatch wire) {
        io.tagbahn.thrift.WatchTarget target = wire.getTarget();
        MeaningSince since = new MeaningSince(wire.getSince());
        Where where = new Where(wire.getConditions());
        if (target.isSetQuery()) {
            return new WatchTarget.Query(WireQuery.fromWire(target.getQuery()), Visibility.ALL, since);
        }
        if (target.isSetSemantic()) {
            Selector selector =
                    new Selector(where, wire.getTags().stream().map(Tag::parse).toList());
            return new WatchTarget.Semantic(
                    WireQueries.fromWire(target.getSemantic()), selector, Visibility.ALL, since);
        }
        if (target.isSetServiceTags()) {
            return new WatchTarget.Entries(target.getServiceTags(), where, Visibility.ALL);
        }
        throw new InvalidArgument("target", "must set one of serviceTags, semantic and query");
    }
}
