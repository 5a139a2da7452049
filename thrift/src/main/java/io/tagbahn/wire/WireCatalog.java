// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.wire;

import io.tagbahn.model.CatalogDigests;
import io.tagbahn.model.CatalogPage;
import io.tagbahn.model.CatalogRequest;
import io.tagbahn.model.CatalogResponse;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.thrift.CatalogQuery;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/** Converts the requests and responses of the catalog. */
public final class WireCatalog {

    private WireCatalog() {}

    public static CatalogQuery toWire(CatalogRequest request) {
        CatalogQuery query = new CatalogQuery().setResumable(request.resumable());
        request.token().ifPresent(query::setToken);
        request.digests().ifPresent(digests -> query.setDigests(digests.toBytes()));
        return query;
    }

    /** @throws io.tagbahn.model.InvalidArgument if the digests are malformed */
    public static CatalogRequest fromWire(CatalogQuery query) {
        return new CatalogRequest(
                Optional.ofNullable(query.getToken()).filter(token -> !token.isEmpty()),
                query.isResumable(),
                Optional.ofNullable(query.getDigests()).map(ByteBuffer::wrap).map(CatalogDigests::parse));
    }

    public static io.tagbahn.thrift.CatalogPage toWire(CatalogResponse response) {
        CatalogPage page = response.page();
        var wire = new io.tagbahn.thrift.CatalogPage(
                page.added(), page.removed(), page.token(), page.more(), page.reset());
        if (page.incomplete()) {
            wire.setIncomplete(true);
        }
        if (response.expired()) {
            wire.setExpired(true);
        }
        response.buckets()
                .ifPresent(buckets ->
                        wire.setBuckets(buckets.selected().stream().boxed().toList()));
        return wire;
    }

    /** @throws RegistryFault if the page names buckets for which the request had no digests */
    public static CatalogResponse fromWire(io.tagbahn.thrift.CatalogPage wire, CatalogRequest request) {
        return new CatalogResponse(
                new CatalogPage(
                        wire.getAdded(),
                        wire.getRemoved(),
                        wire.getToken(),
                        wire.isMore(),
                        wire.isReset(),
                        wire.isIncomplete()),
                wire.isExpired(),
                Optional.ofNullable(wire.getBuckets()).map(numbers -> buckets(numbers, request)));
    }

    private static CatalogDigests.Buckets buckets(List<Integer> numbers, CatalogRequest request) {
        int total = request.digests().map(CatalogDigests::buckets).orElse(0);
        if (total == 0 || numbers.stream().anyMatch(number -> number < 0 || number >= total)) {
            throw new RegistryFault("a page of the catalog names buckets beyond the " + total + " of its request");
        }
        BitSet selected = new BitSet(total);
        numbers.forEach(selected::set);
        return new CatalogDigests.Buckets(total, selected);
    }
}
