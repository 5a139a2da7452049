// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.inference;

import static io.tagbahn.model.Namespace.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.Tag;
import io.tagbahn.semantics.internal.closure.TermClosure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Writes that arrive while the index is being updated. The parser makes them, so the tests need no second thread. */
final class LiveIndexRacesTest {

    private static final String CARD = "urn:shop:card";
    private static final String WALLET = "urn:shop:wallet";

    private final Queue<Runnable> duringUpdate = new ArrayDeque<>();
    private final List<Runnable> background = new ArrayList<>();
    private final LiveIndex index = new LiveIndex(TermClosure.empty(), Runnable::run, background::add, entry -> {
        if (!duringUpdate.isEmpty()) {
            duringUpdate.remove().run();
        }
        return Tag.parse(entry);
    });

    private static List<String> tags(int count) {
        return IntStream.range(0, count).mapToObj(i -> "urn:shop:item-" + i).toList();
    }

    @Test
    void tagThatIsAddedDuringARebuildIsInTheNewIndex() {
        index.added(List.of(CARD));
        duringUpdate.add(() -> index.added(List.of(WALLET)));

        index.compile(TermClosure.empty());

        assertThat(index.current(DEFAULT).holds(WALLET)).isTrue();
    }

    @Test
    void journalThatOverflowsDuringAFailedUpdateIsKept() {
        List<String> many = tags(LiveIndex.JOURNAL_MAX + 1);
        index.added(List.of(CARD));
        duringUpdate.add(() -> {
            index.added(many);
            throw new OutOfMemoryError("told by a test");
        });

        assertThatThrownBy(() -> index.current(DEFAULT)).isInstanceOf(OutOfMemoryError.class);

        assertThat(index.current(DEFAULT).size()).isEqualTo(many.size() + 1);
    }

    @Test
    void onlyALargeBacklogIsAppliedWithoutAQuery() {
        index.added(List.of(CARD));
        assertThat(background).isEmpty();
        index.added(tags(1_000));
        index.added(List.of(WALLET));
        assertThat(background).hasSize(1);

        background.get(0).run();

        assertThat(index.ifCurrent(DEFAULT).orElseThrow().size()).isEqualTo(1_002);
    }
}
