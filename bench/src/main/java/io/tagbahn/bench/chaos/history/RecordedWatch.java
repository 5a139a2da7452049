// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.bench.process.RunFailure;
import io.tagbahn.client.WatchListener;
import io.tagbahn.history.Answer;
import io.tagbahn.history.History;
import io.tagbahn.history.Query;
import io.tagbahn.history.Watch;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** A watch on one node, whose values are recorded in a history. */
final class RecordedWatch implements AutoCloseable {

    /** How far a watch may lag behind while other nodes fail. */
    private static final Duration LAG_MAX = Duration.ofSeconds(20);

    private final Host host;
    private final Question<?> question;
    private final Map<Query, Watch> recorded = new HashMap<>();
    private final io.tagbahn.client.Watch running;

    <R> RecordedWatch(History history, OperationCounts counts, Host host, Question<R> question) {
        this.host = host;
        this.question = question;
        question.queries().forEach(query -> recorded.put(query, history.watch(query, LAG_MAX)));
        this.running = question.watch().apply(question.client(host), new WatchListener<>() {
            @Override
            public void changed(R result) {
                counts.sent("watchValues");
                recorded.forEach((query, watch) ->
                        watch.delivered(host.node().id(), question.answer().apply(result, query)));
            }

            @Override
            public void failed(RegistryException error) {
                recorded.values().forEach(Watch::failed);
            }

            @Override
            public void recovered() {
                recorded.values().forEach(Watch::responded);
            }
        });
    }

    /** Compares the value with a lookup at the same node. Returns true if they agree and are complete. */
    boolean compare(RecordedReads reads) {
        Map<Query, Answer> answers = reads.ask(host, question);
        if (answers.isEmpty()) {
            recorded.values().forEach(Watch::lookupFailed);
            return false;
        }
        boolean settled = true;
        for (Map.Entry<Query, Watch> each : recorded.entrySet()) {
            Answer answer = Objects.requireNonNull(answers.get(each.getKey()));
            settled &= each.getValue().compare(answer) && answer.mark() != Answer.Mark.INCOMPLETE;
        }
        return settled;
    }

    /** Records the value as final, whatever its mark says. Writes must have stopped, and it must have had time to converge. */
    void finish() {
        if (!recorded.values().stream().allMatch(watch -> watch.finish(Duration.ZERO))) {
            throw new RunFailure("a watch on " + host.node().id() + " never got a result");
        }
    }

    @Override
    public void close() {
        running.close();
    }
}
