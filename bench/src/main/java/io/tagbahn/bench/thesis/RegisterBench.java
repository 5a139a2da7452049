// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.WireCall;
import io.tagbahn.bench.process.Waiting;
import io.tagbahn.bench.thesis.RoundSchedule.WarmUp;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.MemberState;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Times the thesis's three ways to register, in alternating rounds and with the same limit on the calls in flight.
 *
 * <p>The cluster may be in use. The tags are therefore plain names with a prefix of their own, which no concept matches. The instances have
 * weight 0, so a program that watches every service neither calls them nor misses them afterwards.
 */
public final class RegisterBench {

    private static final List<Experiment> WAYS =
            List.of(Experiment.REGISTER_SINGLE, Experiment.REGISTER_BATCHES, Experiment.REGISTER_AT_ONCE);

    /** RFC 5737 reserves this address for documentation. */
    private static final HostPort ADDRESS = HostPort.parse("192.0.2.1:9");

    private static final int PORT_MAX = 65_535;

    private static final Duration LEASE = Duration.ofMinutes(10);
    private static final Duration DISCOVERY_WAIT = Duration.ofSeconds(30);

    /**
     * What to measure.
     *
     * @param prefix begins every name, and must be unique to the run
     */
    public record Plan(String prefix, int tags, int inFlight) {}

    /** The live nodes of the measured cluster, and how many of them hold each tag. */
    record ClusterSize(int nodes, int replicas) {}

    /**
     * One registration of all tags.
     *
     * @param bytes the size of the calls' arguments, without their context
     * @param repeated the calls that the client had to send again
     */
    record Sample(long nanos, int calls, long bytes, long repeated) {}

    private final Plan plan;
    private final RegistryClient client;
    private final Runnable checkStop;
    private final List<ServiceName> names;
    private final List<Experiment> order = new ArrayList<>(WAYS);

    /** The instances that the registry may hold, including those whose calls have failed. */
    private final Set<LeaseRef> registered = ConcurrentHashMap.newKeySet();

    private long generation;

    /** @param checkStop throws if the run must end */
    public RegisterBench(Plan plan, RegistryClient client, Runnable checkStop) {
        this.plan = plan;
        this.client = client.withCallbackExecutor(Runnable::run);
        this.checkStop = checkStop;
        List<Tag> triples = ThesisBench.triples();
        this.names =
                Workload.namesOf(IntStream.range(0, plan.tags())
                                .mapToObj(i -> triples.get(i % triples.size()))
                                .toList())
                        .stream()
                        .map(name -> new ServiceName(plan.prefix() + name.value()))
                        .toList();
    }

    /** Runs the benchmark. If it fails, the caller must {@link #cleanUp}. */
    public RegisterReport run(RoundSchedule schedule, Progress progress) {
        discover(); // finds a wrong address, token or namespace before anything is written
        ClusterSize cluster = clusterSize();
        WarmUp warmUp = schedule.warmUp(this::runRound, progress);
        List<Map<Experiment, Sample>> rounds = new ArrayList<>();
        schedule.measure(
                () -> rounds.add(runRound()),
                () -> RegisterReport.ratios(rounds, Experiment.REGISTER_BATCHES),
                progress);
        progress.at(1, "done");
        return new RegisterReport(plan, cluster, warmUp, rounds);
    }

    private ClusterSize clusterSize() {
        int nodes = (int) client.members().stream()
                .filter(member -> member.state() != MemberState.DEAD && member.state() != MemberState.LEFT)
                .count();
        return new ClusterSize(nodes, Math.min(nodes, client.status().replicas()));
    }

    private Map<Experiment, Sample> runRound() {
        Map<Experiment, Sample> round = new EnumMap<>(Experiment.class);
        order.forEach(way -> round.put(way, measure(way)));
        Collections.reverse(order.subList(1, order.size()));
        return round;
    }

    private Sample measure(Experiment way) {
        generation++;
        List<RegisterRequest> requests = requests(way);
        long bytes = requests.stream()
                .mapToLong(request -> WireCall.bytes(WireCall.register(request).arguments()))
                .sum();
        long retriesBefore = client.counters().retries();
        long startNanos = client.engine().nanos().getAsLong();
        send(requests.subList(0, 1), this::register); // an instance must exist before tags are added to it
        send(requests.subList(1, requests.size()), this::register);
        Sample sample = new Sample(
                client.engine().nanos().getAsLong() - startNanos,
                requests.size(),
                bytes,
                client.counters().retries() - retriesBefore);
        Waiting.orFail("every tag to be discovered", this::isDiscovered, DISCOVERY_WAIT);
        cleanUp();
        return sample;
    }

    private List<RegisterRequest> requests(Experiment way) {
        if (way == Experiment.REGISTER_SINGLE) {
            return names.stream()
                    .map(name -> request(Instance.of(name, ADDRESS), List.of(), RegisterMode.REPLACE))
                    .toList();
        }
        Instance instance = multiTagInstance(way);
        int size = way == Experiment.REGISTER_BATCHES ? Workload.BATCH : names.size();
        List<RegisterRequest> requests = new ArrayList<>();
        for (int from = 0; from < names.size(); from += size) {
            List<Tag> tags = List.copyOf(names.subList(from, Math.min(from + size, names.size())));
            requests.add(request(instance, tags, from == 0 ? RegisterMode.REPLACE : RegisterMode.ADD));
        }
        return Collections.unmodifiableList(requests);
    }

    /**
     * A registration is faster if the node that receives it is a home of the instance. A new port in each round changes the
     * instance's ID, so that the rounds sample the whole ring, as the single names do.
     */
    private Instance multiTagInstance(Experiment way) {
        HostPort address = new HostPort(ADDRESS.host(), 1 + Math.floorMod(generation, PORT_MAX));
        return Instance.of(new ServiceName(plan.prefix() + way.mode()), address);
    }

    private RegisterRequest request(Instance instance, List<Tag> tags, RegisterMode mode) {
        return new RegisterRequest(instance.withWeight(0), tags, Optional.of(LEASE), mode, OptionalLong.of(generation));
    }

    private CompletionStage<?> register(RegisterRequest request) {
        checkStop.run();
        registered.add(lease(request.instance()));
        return client.advertiseAsync(request);
    }

    private LeaseRef lease(Instance instance) {
        return new LeaseRef(instance.id(), generation);
    }

    /** Returns true if every tag finds an instance that has just been registered. */
    private boolean isDiscovered() {
        checkStop.run();
        Map<String, List<Instance>> found = discover();
        return found.size() == names.size()
                && found.values().stream()
                        .allMatch(
                                instances -> instances.stream().map(this::lease).anyMatch(registered::contains));
    }

    private Map<String, List<Instance>> discover() {
        try {
            return client.tagDiscover(names.stream().map(ServiceName::value).toList())
                    .instances();
        } catch (NoPeersAvailable e) {
            return Map.of();
        }
    }

    /**
     * Deregisters all instances of this run.
     *
     * @throws RegistryException if some may remain
     */
    public void cleanUp() {
        send(List.copyOf(registered), lease -> client.deregisterAsync(lease).thenRun(() -> registered.remove(lease)));
    }

    /** Makes a call for each item, up to the first failure. No call is in flight when this method returns or throws. */
    private <T> void send(List<T> items, Function<T, CompletionStage<?>> call) {
        Semaphore free = new Semaphore(plan.inFlight());
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        for (int i = 0; i < items.size() && failure.get() == null; i++) {
            free.acquireUninterruptibly();
            CompletableFuture.completedStage(items.get(i))
                    .thenCompose(call::apply)
                    .whenComplete((result, error) -> {
                        failure.compareAndSet(null, error);
                        free.release();
                    });
        }
        free.acquireUninterruptibly(plan.inFlight());
        Throwable error = failure.get();
        if (error != null) {
            throw Futures.cause(error) instanceof RuntimeException cause ? cause : new IllegalStateException(error);
        }
    }
}
