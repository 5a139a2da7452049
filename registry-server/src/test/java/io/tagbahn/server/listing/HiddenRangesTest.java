// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.protocol.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class HiddenRangesTest {

    // These two ids have the same hash code.
    private static final CatalogView CARDS = view("Aa", "name=cards");
    private static final CatalogView WALLET = view("BB", "name=wallet");

    private static CatalogView view(String tokenId, String limits) {
        return CatalogView.filtered(
                entry -> true,
                tokenId,
                List.of(TokenRule.parse("read " + limits).limits()),
                "v1");
    }

    private static CatalogToken token(int next) {
        return new CatalogToken(
                new CatalogReader.Position(1, OptionalLong.of(1), Map.of("n0", new LogPosition(1, next))),
                Optional.of(""));
    }

    @Test
    void tokensWithOtherLimitsShareNeitherRangesNorPositions() {
        HiddenRanges ranges = new HiddenRanges();
        ranges.extend(Namespace.DEFAULT, CARDS, token(0), "urn:end");

        assertThat(WALLET.layoutMask()).isEqualTo(CARDS.layoutMask());
        assertThat(ranges.end(Namespace.DEFAULT, WALLET, token(0))).isEmpty();
        assertThat(CatalogToken.parse(token(0).encode(CARDS), WALLET)).isEmpty();
        assertThat(CatalogToken.parse(token(0).encode(CARDS), CARDS)).contains(token(0));
    }

    @Test
    void forgetsTheLeastRecentlyUsedOfMoreThan2000Ranges() {
        HiddenRanges ranges = new HiddenRanges();
        for (int i = 0; i < 2_000; i++) {
            ranges.extend(Namespace.DEFAULT, CARDS, token(i), "urn:end");
        }
        assertThat(ranges.end(Namespace.DEFAULT, CARDS, token(0))).isPresent();

        ranges.extend(Namespace.DEFAULT, CARDS, token(2000), "urn:end");

        assertThat(ranges.end(Namespace.DEFAULT, CARDS, token(0))).isPresent();
        assertThat(ranges.end(Namespace.DEFAULT, CARDS, token(1))).isEmpty();
        assertThat(ranges.end(Namespace.DEFAULT, CARDS, token(2))).isPresent();
    }
}
