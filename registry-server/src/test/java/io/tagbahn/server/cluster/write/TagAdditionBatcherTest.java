// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.protocol.RegisterCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Concurrent additions to one list of tags. */
class TagAdditionBatcherTest {

    private static final Instance BOOKS = Instance.of(new ServiceName("books"), HostPort.parse("10.0.0.1:80"));
    private static final WriteResult WRITTEN = new WriteResult(7, Duration.ofSeconds(30), 3, 3);

    private final List<List<String>> asked = new ArrayList<>();
    private final List<CompletableFuture<WriteResult>> answers = new ArrayList<>();
    private final TagAdditionBatcher additions = new TagAdditionBatcher(
            (command, deadlineNanos) -> {
                asked.add(command.tags());
                answers.add(new CompletableFuture<>());
                return answers.get(answers.size() - 1);
            },
            () -> 0);
    private Duration deadline = Duration.ofSeconds(1);

    private CompletionStage<WriteResult> add(long generation, String... tags) {
        return additions.add(
                new RegisterCommand(
                        BOOKS, List.of(tags), Optional.empty(), RegisterMode.ADD, OptionalLong.of(generation)),
                deadline.toNanos());
    }

    @Test
    void concurrentPartsAreBatchedAndAnsweredTogether() {
        CompletionStage<WriteResult> first = add(7, "a");
        List<CompletionStage<WriteResult>> later = List.of(add(7, "c", "d"), add(7, "b", "c"));
        answers.get(0).complete(WRITTEN);
        assertThat(first).isCompletedWithValue(WRITTEN);
        later.forEach(part -> assertThat(part).isNotDone());

        answers.get(1).complete(WRITTEN);
        add(7, "e");

        later.forEach(part -> assertThat(part).isCompletedWithValue(WRITTEN));
        assertThat(asked).containsExactly(List.of("a"), List.of("b", "c", "d"), List.of("e"));
    }

    @Test
    void rejectedPartDoesNotFailOthers() {
        add(7, "a");
        CompletionStage<WriteResult> fitting = add(7, "b");
        CompletionStage<WriteResult> tooMuch = add(7, "c");
        answers.get(0).complete(WRITTEN);
        answers.get(1).completeExceptionally(new InvalidArgument("serviceTags", "too many"));
        answers.get(2).complete(WRITTEN);
        answers.get(3).completeExceptionally(new InvalidArgument("serviceTags", "too many"));

        assertThat(asked).endsWith(List.of("b"), List.of("c"));
        assertThat(fitting).isCompletedWithValue(WRITTEN);
        assertThat(tooMuch).isCompletedExceptionally();
    }

    @Test
    void unknownOutcomeAppliesToAllParts() {
        add(7, "a");
        List<CompletionStage<WriteResult>> later = List.of(add(7, "b"), add(7, "c"));
        answers.get(0).complete(WRITTEN);
        answers.get(1).completeExceptionally(new OutcomeUnknown("no answer"));

        later.forEach(part -> assertThat(part).isCompletedExceptionally());
        assertThat(asked).hasSize(2);
    }

    @Test
    void partsOfAnotherGenerationAndThoseBeyondTheLimitDontWait() {
        add(7, "a");
        add(8, "newer");
        IntStream.range(0, TagAdditionBatcher.WAITING_MAX).forEach(i -> add(7, "waits" + i));
        add(7, "beyond");

        assertThat(asked).containsExactly(List.of("a"), List.of("newer"), List.of("beyond"));
    }

    @Test
    void partWithAShortDeadlineDoesNotWait() {
        add(7, "a");
        deadline = Duration.ofMillis(100);
        add(7, "b");

        assertThat(asked).containsExactly(List.of("a"), List.of("b"));
    }
}
