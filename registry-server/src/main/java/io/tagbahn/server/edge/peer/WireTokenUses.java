// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.server.protocol.TokenUses;
import io.tagbahn.thrift.peer.TokenUse;
import io.tagbahn.thrift.peer.TokenUseList;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;

/** Maps the uses of tokens to and from their Thrift types. */
final class WireTokenUses {

    private WireTokenUses() {}

    static TokenUseList toWire(TokenUses uses) {
        TokenUseList wire = new TokenUseList(uses.since().toEpochMilli(), new ArrayList<>());
        uses.lastById().forEach((id, last) -> wire.addToUses(new TokenUse(id, last.toEpochMilli())));
        return wire;
    }

    static TokenUses fromWire(TokenUseList wire) {
        Map<String, Instant> lastById = new HashMap<>();
        wire.getUses().forEach(use -> lastById.put(use.getTokenId(), Instant.ofEpochMilli(use.getAtMillis())));
        return new TokenUses(Instant.ofEpochMilli(wire.getSinceMillis()), lastById);
    }
}
