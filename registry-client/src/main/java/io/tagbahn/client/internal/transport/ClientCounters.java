// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.transport;

import io.tagbahn.client.CallCounters;
import io.tagbahn.client.RegistrationState;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;

/** The live counters behind {@link CallCounters} and {@code ClientMetrics}. */
public final class ClientCounters {

    /** A registration, as its gauge sees it. */
    public interface Lease {
        Instance instance();

        RegistrationState state();
    }

    /** Hears of what a counter cannot express. It is called on the client's own threads, and must not block. */
    public interface Observer {
        void opened(Optional<Namespace> namespace, Lease lease);

        /** The application has closed the registration, or its client while it was active. May be called more than once. */
        void closed(Optional<Namespace> namespace, Lease lease);

        void servedStale(Duration age);
    }

    public final List<Observer> observers = new CopyOnWriteArrayList<>();
    /** The open watches whose last poll failed, and when each began to fail. */
    public final Map<Object, Long> staleWatches = new ConcurrentHashMap<>();

    /** The reasoners whose last run failed. The keys are weak, because nobody closes an index. */
    public final Set<Object> failingReasoners =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    public final LongAdder calls = new LongAdder();
    public final LongAdder attempts = new LongAdder();
    public final LongAdder retries = new LongAdder();
    public final LongAdder succeeded = new LongAdder();
    public final LongAdder failed = new LongAdder();
    final LongAdder retriesRefused = new LongAdder();
    public final LongAdder rejected = new LongAdder();
    public final LongAdder throttled = new LongAdder();
    final LongAdder held = new LongAdder();
    final LongAdder heldBack = new LongAdder();
    public final LongAdder refreshes = new LongAdder();
    public final LongAdder refreshesFailed = new LongAdder();
    public final LongAdder staleAnswers = new LongAdder();
    public final LongAdder cacheWritesFailed = new LongAdder();

    public void servedStale(Duration age) {
        staleAnswers.increment();
        observers.forEach(observer -> observer.servedStale(age));
    }

    public CallCounters snapshot(NodePicker nodes) {
        return new CallCounters(
                calls.sum(),
                attempts.sum(),
                retries.sum(),
                succeeded.sum(),
                failed.sum(),
                retriesRefused.sum(),
                rejected.sum(),
                throttled.sum(),
                held.sum(),
                heldBack.sum(),
                nodes.ejections(),
                refreshes.sum(),
                refreshesFailed.sum(),
                staleAnswers.sum(),
                nodes.size(),
                cacheWritesFailed.sum());
    }
}
