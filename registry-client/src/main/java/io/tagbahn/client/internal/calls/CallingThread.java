// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;

/** An executor that runs the steps of a blocking call on the waiting thread, so that no thread pool is needed. */
final class CallingThread implements Executor {

    /** Queue capacity. The steps of a call are sequential, apart from the one that wakes the thread. */
    private static final int STEPS_MAX = 64;

    private final BlockingQueue<Runnable> steps = new LinkedBlockingQueue<>(STEPS_MAX);

    @Override
    public void execute(Runnable step) {
        steps.add(step);
    }

    /** Runs the call's steps until its result is complete. */
    void runUntil(CompletableFuture<?> answer) throws InterruptedException {
        if (answer.isDone()) {
            return;
        }
        CompletionStage<?> end = answer;
        end.whenComplete((value, error) -> steps.add(() -> {}));
        while (!answer.isDone()) {
            steps.take().run();
        }
    }
}
