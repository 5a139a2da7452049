// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.measure;

import io.tagbahn.bench.process.Ports;
import io.tagbahn.bench.process.ProcessUsage;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Measures one node that serves a fleet of {@link FleetClient}s: its memory, its CPU time, and how long the fleet takes to
 * return after the node is killed. Both processes need a file descriptor for each client.
 *
 * <pre>bench/run FleetBench cli/target/tagbahn/bin/tagbahn 10000</pre>
 */
public final class FleetBench {

    private static final Duration WARM_UP = Duration.ofSeconds(30);
    private static final Duration STEADY = Duration.ofSeconds(30);
    private static final Duration RETURN_MAX = Duration.ofMinutes(2);

    private final String launcher;
    private final Path folder;
    private final int port = Ports.free(1).get(0);
    private final List<FleetClient> fleet = new ArrayList<>();

    private FleetBench(String launcher, Path folder) {
        this.launcher = launcher;
        this.folder = folder;
    }

    /** @param args the launcher of a distribution, and the number of clients */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 2 || !Files.isExecutable(Path.of(args[0])) || !args[1].matches("[1-9][0-9]{0,3}00")) {
            System.err.println("usage: bench/run FleetBench LAUNCHER CLIENTS   where CLIENTS is a multiple of 100");
            System.exit(2);
        }
        new FleetBench(args[0], Files.createTempDirectory("tagbahn-fleet")).run(Integer.parseInt(args[1]));
    }

    private void run(int clients) throws IOException, InterruptedException {
        Process node = startNode();
        try (EventLoops loops = EventLoops.start("fleet", 1, System::nanoTime)) {
            InetSocketAddress address = InetSocketAddress.createUnresolved("127.0.0.1", port);
            for (int i = 0; i < clients; i++) {
                RpcClient connection = RpcClient.create(
                        loops, address, RpcClientConfig.builder().build(), new SplittableRandom(i));
                fleet.add(new FleetClient(i, clients, connection, loops.group().next()));
            }
            fleet.forEach(FleetClient::start);
            awaitFleet("first start", System.nanoTime());
            measureSteadyState(node);

            long killedNanos = System.nanoTime();
            node.destroyForcibly().onExit().join();
            node = startNode();
            System.out.printf("restart: the node is ready after %.1f s%n", secondsSince(killedNanos));
            awaitFleet("restart", killedNanos);
            System.out.printf("restart: %.1f s of CPU, %d MiB resident%n", cpuSeconds(node), residentMebibytes(node));
            fleet.forEach(FleetClient::close);
        } finally {
            node.destroyForcibly().onExit().join();
        }
    }

    private Process startNode() throws IOException {
        List<String> command = new ArrayList<>(List.of(launcher, "serve", "--data-dir", folder.toString()));
        command.addAll(List.of("--set", "node.listen=127.0.0.1:" + port, "--set", "http.listen=off"));
        Process node = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (node.inputReader(StandardCharsets.UTF_8).readLine() == null) {
            throw new IOException("the node did not start");
        }
        return node;
    }

    private void awaitFleet(String event, long sinceNanos) throws IOException, InterruptedException {
        while (!fleet.stream().allMatch(client -> client.isCompleteSince(sinceNanos))) {
            if (secondsSince(sinceNanos) > RETURN_MAX.toSeconds()) {
                long complete = fleet.stream()
                        .filter(client -> client.isCompleteSince(sinceNanos))
                        .count();
                throw new IOException(event + ": only " + complete + " clients see all instances");
            }
            Thread.sleep(100);
        }
        System.out.printf("%s: every watch has all instances after %.1f s%n", event, secondsSince(sinceNanos));
    }

    private void measureSteadyState(Process node) throws IOException, InterruptedException {
        Thread.sleep(WARM_UP.toMillis());
        double cpuBefore = cpuSeconds(node);
        int failuresBefore = failures();
        Thread.sleep(STEADY.toMillis());
        System.out.printf(
                "steady: %.2f cores, %d MiB resident, %d failed calls, %d MiB of live heap%n",
                (cpuSeconds(node) - cpuBefore) / STEADY.toSeconds(),
                residentMebibytes(node),
                failures() - failuresBefore,
                liveHeapMebibytes(node));
    }

    private int failures() {
        return fleet.stream().mapToInt(FleetClient::failures).sum();
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static double cpuSeconds(Process node) {
        return ProcessUsage.cpu(node.pid()).toMillis() / 1e3;
    }

    private static long residentMebibytes(Process node) throws IOException {
        return ProcessUsage.residentBytes(node.pid()).orElse(0) >> 20;
    }

    /** The histogram follows a full collection, and ends with the total of bytes. */
    private static long liveHeapMebibytes(Process node) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process histogram = new ProcessBuilder(jcmd, Long.toString(node.pid()), "GC.class_histogram").start();
        String text = new String(histogram.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1)) >> 20;
    }
}
