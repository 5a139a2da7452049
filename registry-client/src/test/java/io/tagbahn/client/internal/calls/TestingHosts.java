// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.TestCallers;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Locality;
import io.tagbahn.model.ServiceName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** A host list controlled by the test, and callers for it in virtual time. */
final class TestingHosts implements HostFeed {

    static final CallTarget BOOKS = CallTarget.named("books");

    private final List<Sink> sinks = new ArrayList<>();
    private Ranking ranking = Ranking.NONE;
    private Map<InstanceId, Integer> preferred = Map.of();
    private RefusedHosts refused = RefusedHosts.NONE;

    static Instance host(int number) {
        return Instance.of(new ServiceName("books"), HostPort.parse("10.0.0." + number % 250 + ":" + (8000 + number)))
                .withId(new InstanceId("books-" + number));
    }

    static Instance host(int number, String zone) {
        return host(number).withLocality(zone(zone));
    }

    static Locality zone(String zone) {
        return new Locality(Optional.empty(), Optional.of(zone), Optional.empty());
    }

    static List<Instance> hosts(int count) {
        return IntStream.range(0, count).mapToObj(TestingHosts::host).toList();
    }

    @Override
    public void start(Sink sink) {
        sinks.add(sink);
    }

    void list(Collection<Instance> instances) {
        list(instances, true);
    }

    void list(Collection<Instance> instances, boolean complete) {
        sinks.forEach(sink -> sink.listed(new HostList(List.copyOf(instances), complete, 0, ranking, preferred)));
    }

    /** Sets the ranking of the next lists. */
    void rank(Ranking next) {
        ranking = next;
    }

    /** Sets how strongly the next lists prefer each host. */
    void prefer(Map<InstanceId, Integer> next) {
        preferred = next;
    }

    /** Applies to the callers that are created later. */
    void judgeRefusalsWith(RefusedHosts next) {
        refused = next;
    }

    @Override
    public RefusedHosts refusedHosts() {
        return refused;
    }

    @Override
    public void close() {
        sinks.clear();
    }

    Caller caller(CallerConfig config, SteppedTime time, RandomGenerator random) {
        return caller(config, time, random, CallListener.NONE);
    }

    Caller caller(CallerConfig config, SteppedTime time, RandomGenerator random, CallListener listener) {
        return TestCallers.of(CallerRuntime.started(
                this, BOOKS, config, FailureKind::of, listener, time, Runnable::run, () -> {}, time, random));
    }
}
