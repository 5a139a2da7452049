// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Sample;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Replaces the instances of one large service while many clients watch it. A replacement deregisters the oldest instance and
 * then registers a new one. Its delay runs from when it was due until a watcher has the new instance, and a sample's value is
 * the 99th percentile of all replacements and watchers.
 */
final class DeploymentLoad implements Contender.Load, AutoCloseable {

    static final int REPLACEMENTS_PER_SECOND = 10;

    private static final String SERVICE = "deploy";

    /** A registry that is this late at the end of a turn gets only the last replacement, which stands for the skipped ones. */
    private static final Duration OVERTIME = Duration.ofSeconds(1);

    private final Registry registry;
    private final Deque<String> ids = new ArrayDeque<>();
    private final Watchers watchers = new Watchers();
    private final List<Sample> bytes = new ArrayList<>();
    private int turns;

    DeploymentLoad(Registry registry) {
        this.registry = registry;
    }

    /** Registers the instances, and connects the watchers. */
    void start(PeersPlan.Deployment size) throws IOException, InterruptedException {
        RegistryApi api = registry.api();
        IntStream.range(0, size.instances()).forEach(number -> ids.add(id(number)));
        Catalog.sendAll(
                registry.httpPorts(),
                ids.stream().map(id -> api.register(SERVICE, id, 0)).toList(),
                api.registered());
        watchers.connect(registry.httpPorts(), api.feed(registry.httpPorts().get(0), SERVICE), size.watchers());
    }

    /** Both parts of an id have a multiple of three characters, so that Base64 encodes each on its own. */
    private String id(int number) {
        return prefix() + "-%05d".formatted(number);
    }

    private String prefix() {
        return SERVICE + "-t%04d".formatted(turns);
    }

    /** Returns the bytes per replacement and watcher of each round so far. */
    List<Sample> bytes() {
        return List.copyOf(bytes);
    }

    @Override
    public Sample run(Duration duration) throws IOException, InterruptedException {
        long before = watchers.bytes();
        Sample sample = replace(duration);
        bytes.add(Sample.of((double) (watchers.bytes() - before) / sample.operations() / watchers.size()));
        return sample;
    }

    @Override
    public void warmUp(Duration duration) throws IOException, InterruptedException {
        replace(duration);
    }

    private Sample replace(Duration duration) throws IOException, InterruptedException {
        turns++;
        RegistryApi api = registry.api();
        List<String> added = IntStream.range(0, Math.toIntExact(duration.toSeconds() * REPLACEMENTS_PER_SECOND))
                .mapToObj(this::id)
                .toList();
        try (HttpConnection writer = new HttpConnection(registry.httpPorts().get(0))) {
            Rollout rollout = new Rollout(
                    api.inEvents(prefix()),
                    added.stream().map(api::inEvents).toList(),
                    watchers.size(),
                    System.nanoTime());
            watchers.follow(rollout);
            int last = added.size() - 1;
            int replacements = 0;
            for (int number = 0; number <= last; number++) {
                if (number < last && System.nanoTime() - rollout.dueNanos(last) > OVERTIME.toNanos()) {
                    continue;
                }
                replacements++;
                TimeUnit.NANOSECONDS.sleep(rollout.dueNanos(number) - System.nanoTime());
                writer.call(api.deregister(ids.remove())).require(List.of());
                writer.call(api.register(SERVICE, added.get(number), 0)).require(api.registered());
                ids.add(added.get(number));
            }
            return rollout.await(replacements);
        }
    }

    @Override
    public void close() {
        watchers.close();
    }
}
