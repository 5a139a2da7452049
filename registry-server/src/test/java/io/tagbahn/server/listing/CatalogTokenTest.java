// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CatalogDigests;
import io.tagbahn.model.TokenRule;
import io.tagbahn.server.cluster.read.CatalogReader;
import io.tagbahn.server.protocol.LogPosition;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CatalogTokenTest {

    private static final CatalogReader.Position POSITION =
            new CatalogReader.Position(7, OptionalLong.of(3), Map.of("n0", new LogPosition(1, 2)));
    private static final CatalogView LIMITED = CatalogView.filtered(
            entry -> true, "id", List.of(TokenRule.parse("read name=cards").limits()), "v1");

    @Test
    void tokenOfALimitedReaderExtendsThatOfEarlierReleases() {
        String released = "AQAAAAAL6z9GAAAAAQACbjAAAAAAAAAAAQAAAAAAAAACAA";
        CatalogToken token = new CatalogToken(POSITION, Optional.empty());

        assertThat(CatalogToken.parse(released, LIMITED).map(CatalogToken::position))
                .contains(new CatalogReader.Position(7, OptionalLong.empty(), POSITION.nodes()));
        assertThat(bytes(token.encode(LIMITED))).startsWith(bytes(released));
    }

    @Test
    void damagedTokenIsUnknownOrWellFormed() {
        long seed = Long.getLong("fuzz.seed", 1);
        SplittableRandom random = new SplittableRandom(seed);
        CatalogDigests.Buckets buckets = new CatalogDigests.Buckets(64, BitSet.valueOf(new long[] {0x8421}));
        CatalogToken token = new CatalogToken(POSITION, Optional.of("cards"), Optional.of(buckets));
        assertThat(CatalogToken.parse(token.encode(LIMITED), LIMITED)).contains(token);
        byte[] valid = bytes(token.encode(LIMITED));

        for (int i = 0; i < 5_000; i++) {
            byte[] damaged = Arrays.copyOf(valid, random.nextBoolean() ? valid.length : 1 + random.nextInt(100));
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            Optional<CatalogToken> parsed =
                    CatalogToken.parse(Base64.getUrlEncoder().encodeToString(damaged), LIMITED);

            assertThat(parsed.flatMap(each -> CatalogToken.parse(each.encode(LIMITED), LIMITED)))
                    .as("seed %d", seed)
                    .isEqualTo(parsed);
        }
    }

    private static byte[] bytes(String token) {
        return Base64.getUrlDecoder().decode(token);
    }
}
