// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.paired.Comparison;
import io.tagbahn.bench.paired.ComparisonReport;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Haproxy;
import io.tagbahn.bench.paired.PairedRounds;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.paired.Wrk;
import io.tagbahn.bench.process.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Compares Tagbahn with Consul and etcd. All clusters of one size run side by side, and take the load in turn. */
public final class PeersBench {

    static final String FLOOR = "floor";

    /** Lets the last cluster finish starting before its memory is read. */
    private static final Duration IDLE = Duration.ofSeconds(3);

    /** A turn of the deployment row is this many times as long as others, because it has few replacements per second. */
    private static final int DEPLOYMENT_TURN_FACTOR = 3;

    /** Passes the checks of lookups and of registrations, and is as long as Tagbahn's response to a lookup. */
    private static final String CONSTANT_BODY = IntStream.range(0, Catalog.INSTANCES)
            .mapToObj(slot -> "{\"id\":\"svc-000000-%d\",\"service\":\"svc-000000\",\"host\":\"%s\",\"port\":%d,"
                            .formatted(slot, RegistryApi.host(slot), Catalog.FIRST_PORT + slot)
                    + "\"weight\":100,\"status\":\"UP\"}")
            .collect(Collectors.joining(",", "{\"service\":\"svc-000000\",\"instances\":[", "],\"generation\":12}"));

    private final PeersPlan plan;
    private final Progress progress;
    private final Catalog catalog;
    private final Set<PeerRow> rows = EnumSet.noneOf(PeerRow.class);
    private final Set<Program> programs = EnumSet.noneOf(Program.class);
    private final Set<String> notes = new LinkedHashSet<>();
    private final List<Comparison> comparisons = new ArrayList<>();
    private int steps;

    private PeersBench(PeersPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.catalog = new Catalog(plan.services());
    }

    public static ComparisonReport run(PeersPlan plan, ChildProcesses children, Progress progress)
            throws IOException, InterruptedException {
        PeersBench bench = new PeersBench(plan, progress);
        bench.select(children);
        for (int nodes : plan.nodes()) {
            try (ChildProcesses group = children.group("size-" + nodes)) {
                if (plan.rows().contains(PeerRow.MULTI_TAG)) {
                    bench.comparisons.addAll(new MultiTagLoad(plan, nodes).compare(bench.starters(), group, progress));
                } else {
                    bench.new Clusters(group, nodes).measure();
                }
            }
        }
        progress.at(1, "done");
        return new ComparisonReport("Tagbahn and other registries", bench.comparisons, List.copyOf(bench.notes));
    }

    /** Selects the rows and the peers that the installed programs allow. */
    private void select(ChildProcesses children) throws IOException, InterruptedException {
        rows.addAll(plan.rows());
        if (rows.contains(PeerRow.MEMORY)) {
            rows.add(PeerRow.HTTP);
        }
        boolean multiTag = rows.contains(PeerRow.MULTI_TAG);
        List<Program> tools = multiTag ? List.of() : List.of(Program.HAPROXY, Program.WRK, Program.DNSPERF);
        List<String> missing = new ArrayList<>();
        List<String> versions = new ArrayList<>();
        for (Program program :
                Stream.concat(plan.peers().stream(), tools.stream()).toList()) {
            if (program.isInstalled()) {
                programs.add(program);
                versions.add(program.version(children));
            } else {
                missing.add(program.missing());
            }
        }
        if (!programs.contains(Program.WRK)) {
            rows.retainAll(Set.of(PeerRow.DNS, PeerRow.WATCH, PeerRow.DEPLOYMENT, PeerRow.MULTI_TAG));
        }
        if (!programs.contains(Program.DNSPERF)) {
            rows.remove(PeerRow.DNS);
        }
        if (rows.isEmpty()) {
            throw new IOException("cannot measure anything: " + String.join("; ", missing));
        }
        if (multiTag) {
            notes.add(MultiTagLoad.method(plan)
                    + (versions.isEmpty() ? "" : " Programs: " + String.join(", ", versions) + "."));
        } else {
            notes.add(
                    "%d services of 3 instances, %d HTTP connections, %d DNS queries per node, %d x %d s. Programs: %s."
                            .formatted(
                                    plan.services(),
                                    plan.connections(),
                                    Dnsperf.OUTSTANDING,
                                    plan.rounds().rounds(),
                                    plan.rounds().duration().toSeconds(),
                                    String.join(", ", versions)));
        }
        notes.add("tagbahn: " + TagbahnApi.GUARANTEES);
        if (programs.contains(Program.CONSUL)) {
            notes.add("consul: " + ConsulApi.GUARANTEES);
        }
        if (programs.contains(Program.ETCD)) {
            notes.add("etcd: " + EtcdApi.GUARANTEES);
        }
        if (!multiTag) {
            notes.add(FLOOR
                    + ": one HAProxy that returns a constant; in the watch row, one round trip to it. For DNS and "
                    + "memory, one JVM with a node's options that returns a constant.");
        }
        missing.forEach(each -> notes.add("Left out: " + each + "."));
    }

    private List<Registry.Starter> starters() {
        List<Registry.Starter> starters = new ArrayList<>();
        plan.launchers()
                .forEach((name, launcher) -> starters.add(
                        (children, nodes) -> TagbahnApi.start(children, name, launcher, nodes, List.of())));
        if (programs.contains(Program.CONSUL)) {
            starters.add(ConsulApi::start);
        }
        if (programs.contains(Program.ETCD)) {
            starters.add(EtcdApi::start);
        }
        return starters;
    }

    private void step(int nodes, String what) {
        progress.at((double) steps++ / (plan.nodes().size() * (rows.size() + 1)), nodes + "-node clusters: " + what);
    }

    /** Makes the load for one registry. */
    private interface LoadFactory {
        Contender.Load create(Registry registry) throws IOException;
    }

    /** The clusters of one size. */
    private final class Clusters {

        private final ChildProcesses children;
        private final int nodes;
        private final List<Registry> registries = new ArrayList<>();
        private final List<Registry> httpFloor = new ArrayList<>();
        private final Registry jvmFloor;

        Clusters(ChildProcesses children, int nodes) throws IOException, InterruptedException {
            this.children = children;
            this.nodes = nodes;
            step(nodes, "starting");
            for (Registry.Starter starter : starters()) {
                registries.add(starter.start(children, nodes));
            }
            if (programs.contains(Program.HAPROXY)) {
                httpFloor.add(floor(Haproxy.constant(children, "constant", CONSTANT_BODY), new TagbahnApi()));
            }
            jvmFloor = ConstantDns.start(children);
        }

        private Registry floor(Haproxy haproxy, RegistryApi api) {
            return new Registry(
                    FLOOR, Contender.Role.FLOOR, api, List.of(haproxy.process()), List.of(haproxy.port()), List.of());
        }

        void measure() throws IOException, InterruptedException {
            if (rows.contains(PeerRow.MEMORY)) {
                step(nodes, "idle memory");
                TimeUnit.NANOSECONDS.sleep(IDLE.toNanos());
                Map<String, List<Sample>> idle = new HashMap<>();
                for (Registry registry : registries) {
                    readMemory(registry.name(), idle);
                }
                readMemory(FLOOR, idle);
                addMemory("memory-idle", idle);
            }
            for (Registry registry : registries) {
                catalog.load(registry, children);
            }
            // The rows that write come last, because they add instances to the catalog.
            for (PeerRow row : rows) {
                switch (row) {
                    case DNS -> dns();
                    case HTTP -> http();
                    case MEMORY -> {} // read during the HTTP lookups
                    case CONSUL_API -> consulApi();
                    case WATCH -> compare(row, join(registries, httpFloor), each -> new WatchLoad(each, catalog));
                    case DEPLOYMENT -> deployment();
                    case REGISTER -> compare(row, join(registries, httpFloor), this::registrations);
                    case MULTI_TAG -> throw new IllegalStateException(row + " needs new clusters");
                }
            }
        }

        private void dns() throws IOException, InterruptedException {
            List<Registry> servers = join(registries, List.of(jvmFloor)).stream()
                    .filter(each -> !each.dnsPorts().isEmpty())
                    .toList();
            compare(PeerRow.DNS, servers, each -> new Dnsperf(children, each, catalog));
        }

        private void http() throws IOException, InterruptedException {
            Map<String, List<Sample>> loaded = new HashMap<>();
            compare(PeerRow.HTTP, join(registries, httpFloor), this::lookups, each -> readMemory(each.name(), loaded));
            if (rows.contains(PeerRow.MEMORY)) {
                addMemory("memory-loaded", loaded);
            }
        }

        /** Uses separate nodes, so that the other rows measure the default settings. */
        private void consulApi() throws IOException, InterruptedException {
            if (nodes != plan.nodes().get(0)) {
                return;
            }
            try (ChildProcesses group = children.group("consul-api")) {
                List<Registry> servers = new ArrayList<>();
                for (Map.Entry<String, Path> build : plan.launchers().entrySet()) {
                    startConsulApi(group, build.getKey(), build.getValue()).ifPresent(servers::add);
                }
                if (servers.isEmpty()) {
                    return;
                }
                registries.stream()
                        .filter(each -> each.api() instanceof ConsulApi)
                        .forEach(servers::add);
                if (programs.contains(Program.HAPROXY)) {
                    RegistryApi api = new ConsulApi();
                    String body = HttpConnection.call(servers.get(0).httpPorts().get(0), api.lookup(catalog.service(0)))
                            .body();
                    servers.add(floor(Haproxy.constant(group, "constant", body), api));
                }
                compare(PeerRow.CONSUL_API, servers, this::lookups);
            }
        }

        private Optional<Registry> startConsulApi(ChildProcesses group, String name, Path launcher)
                throws IOException, InterruptedException {
            Registry registry;
            try {
                registry = TagbahnApi.start(group, name, launcher, nodes, List.of("--set=compat.consul=true"));
            } catch (IOException e) {
                if (!String.valueOf(e.getMessage()).contains("no such key")) {
                    throw e;
                }
                notes.add("Left out: " + name + " in the consul-api row, because that build lacks compat.consul.");
                return Optional.empty();
            }
            catalog.load(registry, group);
            return Optional.of(registry.through(new ConsulApi()));
        }

        private void deployment() throws IOException, InterruptedException {
            if (nodes != plan.nodes().get(0)) {
                return;
            }
            step(nodes, PeerRow.DEPLOYMENT.toString());
            PairedRounds rounds = new PairedRounds(
                    plan.rounds().rounds(),
                    plan.rounds().duration().multipliedBy(DEPLOYMENT_TURN_FACTOR),
                    plan.rounds().warmUp());
            notes.add(("deployment: %d watchers follow %d instances, of which %d a second are replaced for %d s. "
                            + "The rows show the p99 delay, the bytes per replacement and watcher, the servers' CPU time per replacement, "
                            + "and the p99 latency of a client that looks up another service with pauses of %d ms.")
                    .formatted(
                            plan.deployment().watchers(),
                            plan.deployment().instances(),
                            DeploymentLoad.REPLACEMENTS_PER_SECOND,
                            rounds.duration().toSeconds(),
                            DeploymentLoad.LOOKUP_PAUSE.toMillis()));
            Map<String, DeploymentLoad> loads = new HashMap<>();
            try {
                List<Contender> contenders = new ArrayList<>();
                for (Registry registry : registries) {
                    DeploymentLoad load = new DeploymentLoad(registry, catalog.service(0));
                    loads.put(registry.name(), load);
                    load.start(plan.deployment());
                    contenders.add(registry.contender(load));
                }
                List<Comparison.Result> delays = rounds.run(contenders);
                comparisons.add(new Comparison(PeerRow.DEPLOYMENT.toString(), nodes, Comparison.Unit.MILLIS, delays));
                addDerived(
                        "deployment-bytes",
                        Comparison.Unit.BYTES,
                        delays,
                        result ->
                                Objects.requireNonNull(loads.get(result.name())).bytes());
                addDerived(
                        "deployment-cpu",
                        Comparison.Unit.MILLIS,
                        delays,
                        result -> result.samples().stream()
                                .map(sample -> Sample.of(sample.cpuMicros() / 1e3))
                                .toList());
                addDerived(
                        "deployment-lookups",
                        Comparison.Unit.MILLIS,
                        delays,
                        result ->
                                Objects.requireNonNull(loads.get(result.name())).lookups());
            } finally {
                loads.values().forEach(DeploymentLoad::close);
            }
        }

        /** Adds a row with another figure from the same turns. */
        private void addDerived(
                String row,
                Comparison.Unit unit,
                List<Comparison.Result> results,
                Function<Comparison.Result, List<Sample>> samples) {
            comparisons.add(new Comparison(
                    row,
                    nodes,
                    unit,
                    results.stream()
                            .map(result -> new Comparison.Result(result.name(), result.role(), samples.apply(result)))
                            .toList()));
        }

        private Wrk lookups(Registry registry) {
            RegistryApi api = registry.api();
            String script = Wrk.cycle(catalog.names().stream().map(api::lookup).toList());
            return new Wrk(children, registry.httpPorts(), plan.connections(), script, api.found());
        }

        private Wrk registrations(Registry registry) {
            RegistryApi api = registry.api();
            return new Wrk(
                    children, registry.httpPorts(), plan.connections(), api.registrationScript(), api.registered());
        }

        private void compare(PeerRow row, List<Registry> servers, LoadFactory load)
                throws IOException, InterruptedException {
            compare(row, servers, load, contender -> {});
        }

        private void compare(PeerRow row, List<Registry> servers, LoadFactory load, PairedRounds.Observer observer)
                throws IOException, InterruptedException {
            step(nodes, row.toString());
            List<Contender> contenders = new ArrayList<>();
            for (Registry server : servers) {
                contenders.add(server.contender(load.create(server)));
            }
            PairedRounds rounds = plan.rounds();
            Comparison.Unit unit = Comparison.Unit.PER_SECOND;
            if (row == PeerRow.WATCH) {
                // A median latency needs fewer samples than a rate.
                rounds = new PairedRounds(
                        rounds.rounds(),
                        rounds.duration().dividedBy(2),
                        rounds.warmUp().dividedBy(2));
                unit = Comparison.Unit.MILLIS;
            }
            comparisons.add(new Comparison(row.toString(), nodes, unit, rounds.run(contenders, observer)));
        }

        /** Adds the mean resident memory of a program's nodes to its samples. */
        private void readMemory(String name, Map<String, List<Sample>> samples) throws IOException {
            Registry registry = registries.stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElse(jvmFloor);
            samples.computeIfAbsent(name, key -> new ArrayList<>()).add(registry.memory());
        }

        private void addMemory(String row, Map<String, List<Sample>> samples) {
            List<Comparison.Result> results = join(registries, List.of(jvmFloor)).stream()
                    .filter(each -> samples.containsKey(each.name()))
                    .map(each -> new Comparison.Result(
                            each.name(), each.role(), samples.getOrDefault(each.name(), List.of())))
                    .toList();
            comparisons.add(new Comparison(row, nodes, Comparison.Unit.MEBIBYTES, results));
        }
    }

    private static List<Registry> join(List<Registry> first, List<Registry> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
