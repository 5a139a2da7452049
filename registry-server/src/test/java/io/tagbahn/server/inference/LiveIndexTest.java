// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import static io.tagbahn.model.Namespace.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Iri;
import io.tagbahn.model.Match;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPattern;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.RdfFormat;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.semantics.internal.parsing.OntologyParser;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The index stays up to date, even after a temporary failure. */
class LiveIndexTest {

    private static final String NS = "http://example.org/works#";

    private boolean failing;
    private final List<String> read = new ArrayList<>();
    private final LiveIndex index = new LiveIndex(TermClosure.empty(), Runnable::run, task -> {}, entry -> {
        if (failing) {
            throw new OutOfMemoryError("told by a test");
        }
        read.add(entry);
        return Tag.parse(entry);
    });

    private static TermClosure closure() {
        return TermClosure.of(List.of(new OntologyParser()
                .parse(
                        new Iri("http://example.org/works"),
                        RdfFormat.TURTLE,
                        ("<" + NS + "Book> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <" + NS + "Work> .")
                                .getBytes(StandardCharsets.UTF_8))));
    }

    @Test
    void backlogIsIndexedWhenWritesPauseOrABatchIsFull() {
        Queue<Runnable> delayed = new ArrayDeque<>();
        LiveIndex busy = new LiveIndex(TermClosure.empty(), delayed::add, Runnable::run);
        busy.added(tags("a", 1_000));
        busy.added(tags("b", 1));
        delayed.remove().run();
        assertThat(busy.ifCurrent(DEFAULT)).isEmpty();
        delayed.remove().run();
        assertThat(busy.ifCurrent(DEFAULT).orElseThrow().size()).isEqualTo(1_001);

        busy.added(tags("c", 1_000));
        busy.added(tags("d", LiveIndex.BATCH_MAX));
        delayed.remove().run();
        assertThat(busy.ifCurrent(DEFAULT)).isPresent();
        assertThat(delayed).isEmpty();
    }

    private static List<String> tags(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> NS + prefix + i).toList();
    }

    @Test
    void failedUpdateIsAppliedLater() {
        index.added(List.of(NS + "a", NS + "b"));
        failing = true;
        assertThatThrownBy(() -> index.current(DEFAULT)).isInstanceOf(OutOfMemoryError.class);
        index.forgotten(List.of(NS + "b"));
        index.added(List.of(NS + "c"));
        failing = false;
        assertThat(index.current(DEFAULT).size())
                .as("a and c: b has gone since")
                .isEqualTo(2);
    }

    @Test
    void removedAndReaddedTagIsNotParsedAgain() {
        index.added(List.of(NS + "a", NS + "b"));
        assertThat(index.current(DEFAULT).size()).isEqualTo(2);
        index.forgotten(List.of(NS + "a", NS + "b", "a name"));
        index.added(List.of(NS + "a"));
        assertThat(index.current(DEFAULT).size()).isEqualTo(1);
        assertThat(read).containsExactly(NS + "a", NS + "b");
    }

    @Test
    void failedClosureUpdateKeepsThePreviousClosure() {
        index.added(List.of(NS + "a"));
        failing = true;
        assertThatThrownBy(() -> index.compile(closure())).isInstanceOf(OutOfMemoryError.class);
        failing = false;
        assertThat(index.closure().version()).isEqualTo(TermClosure.empty().version());
        index.compile(closure());
        index.added(List.of(NS + "b"));
        assertThat(index.closure().version()).isEqualTo(closure().version());
        assertThat(index.current(DEFAULT).size()).isEqualTo(2);
    }

    @Test
    void changesKeepTheirOrderWhenTheJournalOverflows() {
        index.added(IntStream.rangeClosed(0, LiveIndex.JOURNAL_MAX)
                .mapToObj(i -> NS + i)
                .toList());
        index.forgotten(List.of(NS + 1, NS + 2));
        index.added(List.of(NS + 2));

        assertThat(index.current(DEFAULT).size()).isEqualTo(LiveIndex.JOURNAL_MAX);
        assertThat(index.current(DEFAULT).holds(NS + 1)).isFalse();
    }

    @Test
    void eachNamespaceHasItsOwnIndexUntilItIsEmpty() {
        Namespace staging = new Namespace("staging");
        List<String> keys = StoreKeys.keys(staging, List.of(NS + "Book", NS + "Work"));
        index.added(keys);
        index.added(List.of(NS + "Book"));
        index.compile(closure());

        MatchQuery works = MatchQuery.parse(NS + "Work");
        assertThat(index.current(staging).match(works).matches())
                .extracting(Match::tag)
                .containsExactly(NS + "Work", NS + "Book");
        index.forgotten(keys);
        assertThat(index.current(staging)).isSameAs(index.current(new Namespace("unused")));
        assertThat(index.current(DEFAULT).match(works).matches())
                .extracting(Match::tag)
                .containsExactly(NS + "Book");
    }

    @Test
    void indexSharesStringsWithTheStore() {
        String entry = "<urn:a> <urn:b> \"c> <d\"@en";
        index.added(List.of(entry));

        MatchQuery query = new MatchQuery(TagPattern.parse("* * \"c> <d\"@en"), MatchMode.ANY, false, false, 10);
        assertThat(index.current(DEFAULT).match(query).matches())
                .singleElement()
                .extracting(Match::tag)
                .isSameAs(entry);
    }
}
