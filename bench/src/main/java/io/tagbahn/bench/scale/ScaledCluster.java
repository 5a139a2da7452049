// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.scale;

import io.tagbahn.bench.harness.CountingCluster;
import io.tagbahn.bench.harness.EchoProcess;
import io.tagbahn.bench.harness.LoopOutcome;
import io.tagbahn.bench.harness.OpenLoop;
import io.tagbahn.bench.harness.RetryOnOverload;
import io.tagbahn.bench.harness.RunningCluster.RunningNode;
import io.tagbahn.bench.harness.WireCall;
import io.tagbahn.bench.scale.ScalePlan.Beating;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.thrift.ServiceNamesQuery;
import io.tagbahn.thrift.ServiceNamesResult;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Populates and measures one cluster. */
final class ScaledCluster implements AutoCloseable {

    private static final int CALLS_PENDING_MAX = 8_192;
    private static final int FILL_IN_FLIGHT = 16;
    private static final int PAGE_ENTRIES = 100_000;
    private static final int REPORT_EVERY = 10_000;

    private final CountingCluster cluster;
    private final List<RpcClient> clients = new ArrayList<>();
    private final EventLoops loops;
    private final Population population;
    private final CostMeter meter;
    private final ScalePlan plan;
    private final Schedule schedule;
    private final LongSupplier ticker;
    private final Set<ScaleOperation> warm = new HashSet<>();
    private int registered;
    private double fillSeconds;

    ScaledCluster(
            CountingCluster cluster,
            Population population,
            EventLoops loops,
            ScalePlan plan,
            Schedule schedule,
            LongSupplier ticker) {
        this.plan = plan;
        this.loops = loops;
        this.schedule = schedule;
        this.ticker = ticker;
        this.cluster = cluster;
        this.population = population;
        for (RunningNode node : cluster.nodes()) {
            clients.add(client(InetSocketAddress.createUnresolved(
                    node.address().host().toString(), node.address().port())));
        }
        this.meter = new CostMeter(cluster, clients, population, ticker);
    }

    private RpcClient client(InetSocketAddress address) {
        return RpcClient.create(
                loops,
                address,
                RpcClientConfig.builder().callsPendingMax(CALLS_PENDING_MAX).build(),
                new SplittableRandom(address.getPort()));
    }

    List<CostRow> costs(Setup setup) throws IOException, InterruptedException {
        fill(setup);
        List<CostRow> rows = new ArrayList<>();
        for (ScaleOperation operation : ScaleOperation.values()) {
            schedule.report(setup.nodes() + " nodes, k = " + setup.replicas() + ", " + setup.instances() + " x "
                    + setup.tagsPerInstance() + " tags: " + operation.label());
            Duration warmUp =
                    warm.add(operation) ? plan.warmUp() : plan.warmUp().dividedBy(3);
            rows.add(meter.measure(setup, operation, warmUp, plan.length()));
            schedule.passed(schedule.costSeconds());
        }
        return rows;
    }

    private void fill(Setup setup) throws IOException, InterruptedException {
        long startNanos = ticker.getAsLong();
        Semaphore inFlight = new Semaphore(FILL_IN_FLIGHT);
        LongAdder failures = new LongAdder();
        int from = registered;
        for (; registered < setup.instances(); registered++) {
            if (registered % REPORT_EVERY == 0) {
                schedule.report(setup.nodes() + " nodes, registering " + setup.instances() + " instances");
            }
            inFlight.acquire();
            int index = registered;
            RpcClient client = clients.get(index % clients.size());
            Supplier<CompletableFuture<Object>> call =
                    () -> population.register(index).on(client).thenApply(answer -> answer);
            CompletionStage<Object> done = RetryOnOverload.on(call, call);
            done.whenComplete((answer, failure) -> {
                inFlight.release();
                if (failure != null) {
                    failures.increment();
                }
            });
            schedule.passed(schedule.fillSeconds(setup.tagsPerInstance()));
        }
        inFlight.acquire(FILL_IN_FLIGHT);
        fillSeconds += (ticker.getAsLong() - startNanos) / 1e9;
        if (failures.sum() > 0) {
            throw new IOException(failures.sum() + " of " + (registered - from) + " registrations failed");
        }
    }

    HeldRow held(Setup setup) throws IOException {
        schedule.report(setup.nodes() + " nodes: listing all entries");
        long residentBytes = 0;
        for (int node = 0; node < setup.nodes(); node++) {
            residentBytes = Math.max(residentBytes, cluster.residentBytes(node));
        }
        long startNanos = ticker.getAsLong();
        int listed = listed();
        double listSeconds = (ticker.getAsLong() - startNanos) / 1e9;
        long heapBytes = 0;
        for (int node = 0; node < setup.nodes(); node++) {
            residentBytes = Math.max(residentBytes, cluster.residentBytes(node));
            heapBytes = Math.max(heapBytes, cluster.heapBytes(node));
        }
        return new HeldRow(
                setup,
                fillSeconds,
                residentBytes,
                heapBytes,
                listSeconds,
                listed,
                Population.entries(setup.instances(), setup.tagsPerInstance()));
    }

    /** Pages through the entry list and counts the distinct entries. */
    private int listed() {
        Set<String> entries = new HashSet<>();
        ServiceNamesQuery query = new ServiceNamesQuery().setLimit(PAGE_ENTRIES);
        Optional<String> cursor;
        do {
            ServiceNamesResult page =
                    WireCall.serviceNames(query).on(clients.get(0)).join().getSuccess();
            entries.addAll(page.getServiceNames());
            cursor = Optional.ofNullable(page.getNextCursor());
            query = new ServiceNamesQuery().setLimit(PAGE_ENTRIES).setCursor(page.getNextCursor());
        } while (cursor.isPresent());
        return entries.size();
    }

    List<BeatRow> beats(Setup setup) throws IOException, InterruptedException {
        fill(setup);
        List<BeatRow> rows = new ArrayList<>();
        for (Beating beating : ScalePlan.BEATINGS) {
            schedule.report(setup.nodes() + " nodes: heartbeats of " + setup.instances() + " instances, "
                    + beating.leasesPerCall() + " per call over " + beating.connections() + " connections");
            double echoPercent = echoPercent(setup, beating);
            List<RpcClient> to =
                    connections(clients.stream().map(RpcClient::address).toList(), beating);
            try {
                OpenLoop loop = warmBeats(setup, beating.leasesPerCall(), to);
                List<Duration> before = cluster.cpu();
                long startNanos = ticker.getAsLong();
                LoopOutcome outcome = loop.run(plan.beatLength());
                rows.add(row(
                        setup, beating, before, ticker.getAsLong() - startNanos, echoPercent, Optional.of(outcome)));
            } finally {
                to.forEach(RpcClient::close);
            }
            schedule.passed(2 * schedule.beatSeconds());
        }
        rows.add(0, idle(setup)); // measured last, when background work from the registrations has finished
        return rows;
    }

    /** Opens connections to the addresses, round-robin. */
    private List<RpcClient> connections(List<InetSocketAddress> addresses, Beating beating) {
        return IntStream.range(0, addresses.size() * beating.connections())
                .mapToObj(i -> client(addresses.get(i % addresses.size())))
                .toList();
    }

    private OpenLoop warmBeats(Setup setup, int leases, List<RpcClient> to) throws InterruptedException {
        double perSecond = (double) setup.instances() / leases / ScalePlan.BEAT_INTERVAL.toMillis() * 1_000;
        AtomicInteger next = new AtomicInteger();
        OpenLoop loop = new OpenLoop(perSecond, ticker, () -> {
            int number = next.getAndIncrement();
            int first = (int) ((long) number * leases % setup.instances());
            return population.heartbeat(first, leases, setup.instances()).on(to.get(number % to.size()));
        });
        if (!plan.warmUp().isZero()) {
            loop.run(plan.beatWarmUp());
        }
        return loop;
    }

    /** The baseline: CPU that echo servers need to wake up for these heartbeats and respond. */
    private double echoPercent(Setup setup, Beating beating) throws IOException, InterruptedException {
        int leases = beating.leasesPerCall();
        WireCall<?, ?> beat = population.heartbeat(0, leases, setup.instances());
        WireCall<?, ?> priming = beat.priming(beat.on(clients.get(0)).join());
        List<EchoProcess> echoes = new ArrayList<>();
        List<RpcClient> to = new ArrayList<>();
        try {
            for (int i = 0; i < setup.nodes(); i++) {
                echoes.add(EchoProcess.start());
            }
            to.addAll(connections(echoes.stream().map(EchoProcess::address).toList(), beating));
            to.subList(0, echoes.size()).forEach(client -> priming.on(client).join());
            OpenLoop loop = warmBeats(setup, leases, to);
            LongSupplier cpuNanos = () ->
                    echoes.stream().mapToLong(echo -> echo.cpu().toNanos()).sum();
            long beforeNanos = cpuNanos.getAsLong();
            loop.run(plan.beatLength());
            return 100.0
                    * (cpuNanos.getAsLong() - beforeNanos)
                    / plan.beatLength().toNanos();
        } finally {
            to.forEach(RpcClient::close);
            for (EchoProcess echo : echoes) {
                echo.close();
            }
        }
    }

    private BeatRow idle(Setup setup) throws InterruptedException {
        schedule.report(setup.nodes() + " nodes: no heartbeats");
        List<Duration> before = cluster.cpu();
        long startNanos = ticker.getAsLong();
        Thread.sleep(plan.beatLength().toMillis());
        schedule.passed(schedule.beatSeconds());
        return row(setup, new Beating(0, 0), before, ticker.getAsLong() - startNanos, 0, Optional.empty());
    }

    private BeatRow row(
            Setup setup,
            Beating beating,
            List<Duration> before,
            long elapsedNanos,
            double echoPercent,
            Optional<LoopOutcome> outcome) {
        List<Duration> after = cluster.cpu();
        double sum = 0;
        double most = 0;
        for (int node = 0; node < after.size(); node++) {
            double percent = 100.0 * after.get(node).minus(before.get(node)).toNanos() / elapsedNanos;
            sum += percent;
            most = Math.max(most, percent);
        }
        return new BeatRow(
                setup,
                beating.leasesPerCall(),
                beating.connections(),
                outcome.map(LoopOutcome::callsPerSecond).orElse(0.0),
                sum,
                most,
                echoPercent,
                outcome.map(each -> each.latencyNanos().getValueAtPercentile(99) / 1e3)
                        .orElse(0.0),
                outcome.map(LoopOutcome::failures).orElse(0L));
    }

    @Override
    public void close() {
        clients.forEach(RpcClient::close);
    }
}
