// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.callers.Asker;
import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.Ledger;
import io.tagbahn.server.callers.LookupOutcome;
import io.tagbahn.server.callers.LookupPage;
import io.tagbahn.server.callers.Question;
import io.tagbahn.server.callers.RecordedLookup;
import io.tagbahn.server.inference.MeaningSince;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class WireLookupsTest {

    private static LookupPage page() {
        Where where = new Where(Map.of("zone", "eu-1"));
        Selector selector = new Selector(where, List.of(Tag.parse("tls")));
        Asker named = new Asker(
                "café", true, null, "open", Origin.Api.CONSUL, new Namespace("prod"), false, true, new MeaningSince(5));
        Asker nameless = new Asker(
                "",
                false,
                InetAddress.getLoopbackAddress(),
                "abc",
                Origin.Api.DNS,
                Namespace.DEFAULT,
                true,
                false,
                MeaningSince.EVER);
        List<RecordedLookup> rows = Stream.<Question>of(
                        Question.Everything.INSTANCES,
                        Question.Everything.WITH_CONCEPTS,
                        new Question.Entries(List.of("cards", "tls"), where),
                        new Question.Service("Cards", false, selector),
                        new Question.Service("cards", true, Selector.NONE),
                        new Question.Semantic(
                                MatchQuery.parse("payment")
                                        .inMode(MatchMode.COVER)
                                        .withSubjects()
                                        .limitedTo(3),
                                selector),
                        new Question.Semantic(MatchQuery.parse("https://shop.example/ns#payment"), Selector.NONE),
                        new Question.Query(InstanceQuery.builder()
                                .all("payment")
                                .not("cards")
                                .where("zone", "eu-1")
                                .substitutes(true)
                                .build()),
                        new Question.DnsLabel("payment"),
                        new Question.ConsulName("cards", List.of("any <text"), Optional.of(ConsulFilter.NONE)),
                        new Question.ConsulName("cards", List.of(), Optional.empty()),
                        new Question.ConsulName(
                                "cards",
                                List.of(),
                                Optional.of(new ConsulFilter(
                                        ConsulFilter.Document.CATALOG,
                                        "ServicePort == 80",
                                        List.of("zone:eu-1"),
                                        true))),
                        new Question.AtPort(new Question.DnsLabel("payment"), "grpc"),
                        new Question.EurekaVip("cards", Question.EurekaVip.Kind.SECURE),
                        new Question.EurekaVip("cards", Question.EurekaVip.Kind.EITHER))
                .flatMap(question -> Stream.of(named, nameless)
                        .map(asker -> new RecordedLookup(
                                asker,
                                question,
                                7,
                                1,
                                2,
                                true,
                                List.of("cards"),
                                asker.isInferred() ? LookupOutcome.LOST : LookupOutcome.UNKNOWN)))
                .toList();
        Ledger ledger =
                new Ledger(1, List.of(new Ledger.Part("a", 1, Ledger.State.CRASHED, 2)), Map.of(Namespace.DEFAULT, 3L));
        return new LookupPage(rows, ledger, OptionalLong.of(-4));
    }

    @Test
    void everyKindOfQuestionSurvivesEncoding() throws IOException {
        assertThat(WireLookups.fromBytes(WireLookups.toBytes(page()))).isEqualTo(page());
    }

    @Test
    void damagedBytesAreRejectedOrDecodeToAValidPage() throws IOException {
        long seed = Long.getLong("fuzz.seed", 1);
        Random random = new Random(seed);
        byte[] whole = WireLookups.toBytes(page());
        for (int round = 0; round < 2_000; round++) {
            byte[] damaged = whole.clone();
            damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            LookupPage read;
            try {
                read = WireLookups.fromBytes(damaged);
            } catch (IOException e) {
                continue;
            }
            assertThat(WireLookups.fromBytes(WireLookups.toBytes(read)))
                    .as("seed %d, round %d", seed, round)
                    .isEqualTo(read);
        }
    }
}
