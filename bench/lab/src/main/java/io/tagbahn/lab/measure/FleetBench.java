// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.process.Launcher;
import io.tagbahn.bench.process.LocalCluster;
import io.tagbahn.bench.process.NodeProcess;
import io.tagbahn.bench.process.Ports;
import io.tagbahn.bench.process.ProcessUsage;
import io.tagbahn.bench.process.RunFailure;
import io.tagbahn.bench.process.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Measures nodes that serve a {@link Fleet}: their memory and CPU time, and what the clients see when nodes fail. One node
 * goes through {@link FleetRestarts}, and several go through {@link FleetFailover}. Each process needs a file descriptor or
 * two for each client.
 *
 * <pre>bench/run FleetBench cli/target/tagbahn/bin/tagbahn 10000 --nodes 3</pre>
 */
public final class FleetBench {

    private static final String USAGE = """
            usage: bench/run FleetBench LAUNCHER CLIENTS [OPTION VALUE]...   where CLIENTS is a multiple of 100
              --nodes N           1 (the default) restarts a single node; 3 or more fail and restart a cluster's nodes
              --rounds N          how often to restart the single node in each way; default 1
              --against LAUNCHER  restart the single node from its checkpoint as each build in turn, and print the ratios
              --java-clients N    how many clients are Java clients instead of models; default 1 in 200
              --steady SECONDS    the length of the warm-up, and of the measurement without faults; default 30""";

    private static final Duration START_MAX = Duration.ofMinutes(2);

    private record Options(
            Launcher launcher,
            int clients,
            int nodes,
            int rounds,
            Optional<Launcher> against,
            int javaClients,
            Duration steady) {

        static Options parse(String... args) {
            if (args.length < 2 || args.length % 2 != 0 || !args[1].matches("[1-9][0-9]{0,3}00")) {
                throw new IllegalArgumentException(
                        "expected a launcher, the number of clients, and options with values");
            }
            Map<String, String> given = new HashMap<>();
            for (int i = 2; i < args.length; i += 2) {
                given.put(args[i], args[i + 1]);
            }
            int clients = Integer.parseInt(args[1]);
            int nodes = number(given, "--nodes", 1, 1, 9);
            if (nodes == 2) {
                throw new IllegalArgumentException("--nodes must be 1 or at least 3");
            }
            Options options = new Options(
                    launcher(args[0]),
                    clients,
                    nodes,
                    nodes == 1 ? number(given, "--rounds", 1, 1, 100) : 1,
                    Optional.ofNullable(nodes == 1 ? given.remove("--against") : null)
                            .map(Options::launcher),
                    number(given, "--java-clients", clients / 200, 0, clients),
                    Duration.ofSeconds(number(given, "--steady", 30, 0, 3_600)));
            if (!given.isEmpty()) {
                throw new IllegalArgumentException("unknown, or only for a single node: " + given.keySet());
            }
            return options;
        }

        private static int number(Map<String, String> given, String name, int usual, int min, int max) {
            String text = Optional.ofNullable(given.remove(name)).orElse(Integer.toString(usual));
            if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
                throw new IllegalArgumentException(name + " must be between " + min + " and " + max + ", got " + text);
            }
            return Integer.parseInt(text);
        }

        private static Launcher launcher(String path) {
            if (!Files.isExecutable(Path.of(path))) {
                throw new IllegalArgumentException(path + " is not a launcher");
            }
            return new Launcher(Path.of(path).toAbsolutePath(), List.of());
        }

        /** The limits are raised as the sizing guide says, so that one node could take all clients. */
        List<String> nodeOptions() {
            List<String> settings = List.of(
                    "cluster.replicas=all",
                    "rpc.connections=" + (clients * 3 / 2 + 2 * javaClients),
                    "rpc.calls=" + 12 * clients,
                    "watch.readers=" + 10 * clients);
            return settings.stream()
                    .flatMap(setting -> List.of("--set", setting).stream())
                    .toList();
        }
    }

    private FleetBench() {}

    /** Exits with 1 if a check fails, and with 2 after bad arguments. */
    public static void main(String[] args) throws IOException {
        Options options;
        try {
            options = Options.parse(args);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + USAGE);
            System.exit(2);
            return;
        }
        Logger.getLogger("").setLevel(Level.SEVERE); // the clients' failures are counted instead
        List<String> failures = run(options);
        failures.forEach(failure -> System.out.println("FAILED: " + failure));
        System.exit(failures.isEmpty() ? 0 : 1);
    }

    private static List<String> run(Options options) throws IOException {
        Path folder = Files.createTempDirectory("tagbahn-fleet");
        System.out.println("the nodes' logs are in " + folder);
        List<Integer> ports = Ports.free(2 * options.nodes());
        List<Integer> httpPorts = ports.subList(options.nodes(), ports.size());
        try (LocalCluster cluster = new LocalCluster(options.launcher(), folder, options.nodeOptions(), List.of())) {
            for (int i = 0; i < options.nodes(); i++) {
                cluster.add(
                        Ports.loopback(ports.get(i)),
                        List.of(),
                        "--set",
                        "http.listen=" + Ports.loopback(httpPorts.get(i)));
            }
            cluster.launch();
            long startNanos = System.nanoTime();
            Fleet fleet = new Fleet(
                    options.clients(),
                    options.javaClients(),
                    cluster.nodes().stream().map(NodeProcess::address).toList());
            if (!fleet.awaitComplete(startNanos, START_MAX)) {
                throw new RunFailure(
                        "some watches lack instances " + START_MAX.toSeconds() + " s after the first start");
            }
            System.out.printf("first start: complete after %.1f s%n", (System.nanoTime() - startNanos) / 1e9);
            List<String> failures = new ArrayList<>();
            if (!options.steady().isZero()
                    && measureSteadyState(cluster.nodes(), fleet, options.steady())
                                    .failedCalls()
                            > 0) {
                failures.add("calls failed in the steady phase");
            }
            failures.addAll(
                    options.nodes() == 1
                            ? new FleetRestarts(cluster, fleet, options.launcher(), options.against())
                                    .run(options.rounds())
                            : new FleetFailover(cluster, fleet, httpPorts).run());
            return failures;
        }
    }

    private static Fleet.Counts measureSteadyState(List<NodeProcess> nodes, Fleet fleet, Duration length)
            throws IOException {
        Fleet.Counts atStart = fleet.counts();
        Waiting.pause(length);
        List<Duration> cpu = new ArrayList<>();
        nodes.forEach(node -> cpu.add(ProcessUsage.cpu(node.pid())));
        Fleet.Counts before = fleet.counts();
        Waiting.pause(length);
        for (int i = 0; i < nodes.size(); i++) {
            cpu.set(i, ProcessUsage.cpu(nodes.get(i).pid()).minus(cpu.get(i)));
        }
        Fleet.Counts steady = fleet.counts().minus(before);
        System.out.println("warm-up: " + before.minus(atStart));
        System.out.println("steady: " + steady);
        for (int i = 0; i < nodes.size(); i++) {
            long pid = nodes.get(i).pid();
            System.out.printf(
                    "steady: %s uses %.2f cores, %d MiB resident, %d MiB of live heap%n",
                    nodes.get(i).id(),
                    (double) cpu.get(i).toMillis() / length.toMillis(),
                    ProcessUsage.residentBytes(pid).orElse(0) >> 20,
                    liveHeapMebibytes(pid));
        }
        return steady;
    }

    /** The histogram follows a full collection, and ends with the total of bytes. */
    private static long liveHeapMebibytes(long pid) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram").start();
        String text = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) >> 20;
    }
}
