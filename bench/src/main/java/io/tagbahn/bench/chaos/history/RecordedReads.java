// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.history.Catalog.Item;
import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.client.ServicePeers;
import io.tagbahn.history.Answer;
import io.tagbahn.history.History;
import io.tagbahn.history.Query;
import io.tagbahn.history.Read;
import io.tagbahn.history.Shop;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NamesPage;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegistryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Makes reads of each type and records them in a history. Thread-safe. */
final class RecordedReads {

    /** Small, so that a listing has several pages. */
    private static final int PAGE_SIZE = 4;

    private final Catalog catalog;
    private final History history;
    private final OperationCounts counts;

    RecordedReads(Catalog catalog, History history, OperationCounts counts) {
        this.catalog = catalog;
        this.history = history;
        this.counts = counts;
    }

    /** Returns the answers, or none if the lookup failed. */
    <R> Map<Query, Answer> ask(Host host, Question<R> question) {
        return record(question.type(), host, question.queries(), () -> {
            R result = question.lookup().apply(question.client(host));
            return query -> question.answer().apply(result, query);
        });
    }

    void byName(Host host, Item item) {
        record("nameLookups", host, List.of(Query.of(item.name())), () -> {
            ServicePeers found = host.client.discover(item.name());
            return query -> Question.answer(found.instances(), found);
        });
    }

    /** @param kind {@code service} or {@code concept} */
    void byDns(Host host, Query query, String kind) {
        counts.sent("dnsLookups");
        Read read = history.read(host.node().id() + " (DNS)");
        try {
            DnsLookup.addresses(host.dns, Shop.dnsName(query, kind))
                    .map(found -> Answer.of(found.stream().map(catalog::nameAt).toList(), Answer.Mark.NONE))
                    .ifPresentOrElse(answer -> read.answered(Map.of(query, answer)), read::incomplete);
        } catch (IOException e) {
            counts.failed("dnsLookups", e);
            read.incomplete();
        }
    }

    /** Lists the ten service names around the item's. */
    void listing(Host host, Item item) {
        String prefix = item.name().substring(0, item.name().length() - 1);
        Read read = history.read(host.node().id());
        boolean succeeded = counts.succeeds("listings", () -> {
            List<String> names = new ArrayList<>();
            Optional<String> cursor = Optional.empty();
            do {
                NamesPage page = host.client.serviceNames(Optional.of(prefix), OptionalInt.of(PAGE_SIZE), cursor);
                if (page.mayBeIncomplete()) {
                    read.incomplete();
                    return;
                }
                names.addAll(page.names());
                cursor = page.nextCursor();
            } while (cursor.isPresent());
            read.listed(prefix, names);
        });
        if (!succeeded) {
            read.incomplete();
        }
    }

    private Map<Query, Answer> record(
            String type, Host host, List<Query> queries, Supplier<Function<Query, Answer>> call) {
        counts.sent(type);
        Read read = history.read(host.node().id());
        Function<Query, Answer> answer;
        try {
            answer = call.get();
        } catch (NoPeersAvailable | InvalidArgument e) {
            // The requests are valid, so the node denies that the instances or the concept exist.
            answer = query -> Answer.NONE;
        } catch (RegistryException e) {
            counts.failed("reads", e);
            read.incomplete();
            return Map.of();
        }
        Map<Query, Answer> answers = queries.stream().collect(Collectors.toMap(query -> query, answer));
        read.answered(answers);
        return answers;
    }
}
