// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;
import java.util.Optional;

/**
 * The response to a {@link CatalogRequest}.
 *
 * @param expired whether the reader has no valid position, and must ask again with the digests of its entries
 * @param buckets present on the first page of a resumption, whose pages replace the reader's entries in these buckets
 * @hidden
 */
@Internal
public record CatalogResponse(CatalogPage page, boolean expired, Optional<CatalogDigests.Buckets> buckets) {

    public static final CatalogResponse EXPIRED = expiredWith(List.of());

    /** @param added entries that were registered while the node has been loading the catalog */
    public static CatalogResponse expiredWith(List<String> added) {
        return new CatalogResponse(new CatalogPage(added, List.of(), "", true, false), true, Optional.empty());
    }

    public static CatalogResponse of(CatalogPage page) {
        return new CatalogResponse(page, false, Optional.empty());
    }
}
