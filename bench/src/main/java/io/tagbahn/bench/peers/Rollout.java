// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.bench.paired.Sample;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** The replacements of one turn of a {@link DeploymentLoad}, and when each watcher learned of them. Thread-safe. */
final class Rollout {

    /** How long the watchers get to catch up after the last replacement. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final String prefix;
    private final int idLength;
    private final Map<String, Integer> numbers = new HashMap<>();
    private final long startNanos;
    private final CountDownLatch behind;

    @GuardedBy("this")
    private final Histogram delayMicros = new Histogram(3);
    /** How many replacements each watcher has. */
    @GuardedBy("this")
    private final int[] received;

    /**
     * @param prefix the start of all ids, and of no other text in an event
     * @param ids those of the new instances, in order and of equal length
     */
    Rollout(String prefix, List<String> ids, int watchers, long startNanos) {
        this.prefix = prefix;
        this.idLength = ids.get(0).length();
        ids.forEach(id -> numbers.put(id, numbers.size()));
        this.startNanos = startNanos;
        this.behind = new CountDownLatch(watchers);
        this.received = new int[watchers];
    }

    long dueNanos(int number) {
        return startNanos + TimeUnit.SECONDS.toNanos(number) / DeploymentLoad.REPLACEMENTS_PER_SECOND;
    }

    /** Looks for new instances in a part of a response. They are registered in order, so each implies the earlier ones. */
    synchronized void received(int watcher, String text, long nowNanos) {
        for (int at = text.indexOf(prefix);
                at >= 0 && at + idLength <= text.length();
                at = text.indexOf(prefix, at + idLength)) {
            int number = numbers.getOrDefault(text.substring(at, at + idLength), -1);
            while (received[watcher] <= number) {
                delayMicros.recordValue(TimeUnit.NANOSECONDS.toMicros(nowNanos - dueNanos(received[watcher]++)));
                if (received[watcher] == numbers.size()) {
                    behind.countDown();
                }
            }
        }
    }

    /** Waits until all watchers have the last replacement. Each one that never gets it counts as an error. */
    Sample await(int replacements) throws InterruptedException {
        long errors = behind.await(PATIENCE.toNanos(), TimeUnit.NANOSECONDS) ? 0 : behind.getCount();
        synchronized (this) {
            double p99Millis =
                    delayMicros.getTotalCount() == 0 ? Double.NaN : delayMicros.getValueAtPercentile(99) / 1e3;
            return new Sample(p99Millis, p99Millis, replacements, errors);
        }
    }
}
