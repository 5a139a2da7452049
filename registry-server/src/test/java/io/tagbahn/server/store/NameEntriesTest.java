// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NameEntriesTest {

    private static final List<String> NAMES =
            List.of(";", "=", "Cards", "a_b://c", "cards", "https", "urn:a b", "wallet");
    private static final List<String> TAGS = List.of(
            "<urn:a> <urn:b> <urn:c>",
            "<urn:a> <urn:b> <urn:d>",
            "https://shop.example/ns#cards",
            "https://" + Character.toString(Character.MAX_CODE_POINT) + "/last",
            "urn:a",
            "urn:b");

    @Test
    void visitsTheNamesBetweenTheTagsOfEveryNamespace() {
        RegistrationStore store = new RegistrationStore(
                NodeConfig.defaults().limits().store(), NodeConfig.defaults().lease());
        Instance cards = Instance.of(new ServiceName("cards"), HostPort.parse("10.0.0.1:80"));
        List<String> entries =
                Stream.concat(NAMES.stream(), TAGS.stream()).sorted(Utf8.ORDER).toList();
        List<String> expected = new ArrayList<>();
        for (Namespace namespace : List.of(new Namespace("prod"), Namespace.DEFAULT)) {
            store.apply(
                    new Change.PostedCopy(
                            StoreKeys.stored(namespace, cards),
                            StoreKeys.keys(namespace, entries),
                            1,
                            OperatorOverride.NONE,
                            0,
                            HealthVerdict.NONE,
                            RecordFingerprint.UNKNOWN),
                    new Now(0, 0));
            expected.addAll(StoreKeys.keys(namespace, NAMES));
        }

        List<String> all = new ArrayList<>();
        NameEntries.visit(store, Optional.empty(), all::add);
        assertThat(all).isEqualTo(expected);

        List<String> page = new ArrayList<>();
        NameEntries.visit(store, Optional.of(";"), name -> page.add(name) && page.size() < 2);
        assertThat(page).containsExactly("=", "Cards");
    }
}
