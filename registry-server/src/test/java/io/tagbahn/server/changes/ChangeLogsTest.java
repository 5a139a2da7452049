// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.changes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ChangeLogsTest {

    private int wakes;
    private final ChangeLogs changes = new ChangeLogs(1, Retention.of(1_000, 1 << 20, 1 << 20), () -> 0);

    @BeforeEach
    void countWakes() {
        changes.onWakeNeeded(() -> wakes++);
    }

    private CompletableFuture<Boolean> next() {
        return changes.next().toCompletableFuture();
    }

    @Test
    void waiterIsWokenOnlyByChangesThatItReads() {
        CompletableFuture<Boolean> waiting = next();
        changes.touched(List.of("a"));
        assertThat(wakes).as("nobody reads the log").isZero();
        changes.read(ChangeLogs.Log.TOUCHES, Optional.empty(), 0);
        changes.touched(List.of("a"));
        assertThat(wakes).isOne();
        assertThat(waiting).isNotDone();
        changes.wake();
        assertThat(waiting).isCompletedWithValue(true);
        changes.touched(List.of("a"));
        assertThat(wakes).as("nobody waits").isOne();
    }

    @Test
    void waitersAboveTheLimitAreRejected() {
        List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
        for (int i = 0; i < ChangeLogs.WAITING_MAX; i++) {
            waiting.add(next());
        }
        assertThatThrownBy(next()::join).isInstanceOf(CompletionException.class).hasCauseInstanceOf(Overloaded.class);
        changes.forget(waiting.get(0));
        assertThat(next()).isNotDone();
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void closeNotifiesWaiters() {
        CompletableFuture<Boolean> waiting = next();
        changes.close();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(NotReady.class);
        assertThatThrownBy(next()::join).hasCauseInstanceOf(NotReady.class);
    }
}
