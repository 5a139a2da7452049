// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.paired.Spread;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.DoubleStream;

/**
 * Measures the time from sending a registration until a waiting watcher has it. Each sample changes another service, so
 * no change is coalesced with an earlier one. In a cluster, the watcher and the writer use different nodes.
 */
final class WatchLoad implements Contender.Load {

    /** The time that a watch gets to start waiting. The servers go idle meanwhile, as they would between changes. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final Registry registry;
    private final Catalog catalog;
    private int changes;

    WatchLoad(Registry registry, Catalog catalog) {
        this.registry = registry;
        this.catalog = catalog;
    }

    @Override
    public Sample run(Duration duration) throws InterruptedException {
        return run(duration, PAUSE);
    }

    @Override
    public void warmUp(Duration duration) throws InterruptedException {
        run(duration, Duration.ZERO);
    }

    private Sample run(Duration duration, Duration pause) throws InterruptedException {
        DoubleStream.Builder millis = DoubleStream.builder();
        long errors = 0;
        long endNanos = System.nanoTime() + duration.toNanos();
        do {
            try {
                millis.add(sampleNanos(pause) / 1e6);
            } catch (IOException e) {
                errors++;
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            }
        } while (System.nanoTime() - endNanos < 0);
        double[] all = millis.build().toArray();
        Spread spread = Spread.of(DoubleStream.of(all));
        // A turn has fewer than 100 samples, so its p99 is its maximum.
        return new Sample(spread.median(), spread.max(), all.length, errors);
    }

    private long sampleNanos(Duration pause) throws IOException, InterruptedException {
        int change = changes++;
        String service = catalog.service(change);
        String id = service + "-added-" + change;
        List<Integer> ports = registry.httpPorts();
        RegistryApi api = registry.api();
        HttpConnection.Request registration = api.register(service, id, 0);
        try (HttpConnection watcher = new HttpConnection(ports.get(change % ports.size()));
                HttpConnection writer = new HttpConnection(ports.get((change + 1) % ports.size()))) {
            // The floor has no watches: its time is the registration's round trip.
            Optional<RegistryApi.Watch> watch = registry.role() == Contender.Role.FLOOR
                    ? Optional.empty()
                    : Optional.of(api.watch(watcher, service));
            TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            long startNanos = System.nanoTime();
            writer.send(registration);
            if (watch.isEmpty()) {
                writer.receive().require(api.registered());
                return System.nanoTime() - startNanos;
            }
            watch.get().await(id);
            long nanos = System.nanoTime() - startNanos;
            writer.receive().require(api.registered());
            return nanos;
        }
    }
}
