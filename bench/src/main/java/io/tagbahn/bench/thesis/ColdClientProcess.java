// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.Jvm;
import io.tagbahn.bench.thesis.Workload.Steps;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Tag;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.thrift.TBase;

/**
 * The client of a cold run, in a JVM of its own. It reads the tags from standard input and reports ready; then it reads a
 * node's address and prints the time of each experiment. The first experiment's time includes opening the connection.
 */
final class ColdClientProcess implements AutoCloseable {

    private static final String READY = "ready";

    /** The time of an experiment, and the number of calls that were retried within it. */
    record Timing(long nanos, int retries) {}

    private final ChildProcess process;
    private final List<Experiment> experiments;

    private ColdClientProcess(ChildProcess process, List<Experiment> experiments) {
        this.process = process;
        this.experiments = experiments;
    }

    /** Starts the JVM and waits until it has parsed the tags. Its log goes into the folder. */
    static ColdClientProcess start(List<Tag> tags, List<Experiment> experiments, Path folder) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(Integer.toString(tags.size())));
        experiments.forEach(experiment -> arguments.add(experiment.name()));
        Path log = Files.createDirectories(folder).resolve("client.log");
        ChildProcess process =
                Jvm.start(Jvm.NODE_FLAGS, ColdClientProcess.class, arguments, ProcessBuilder.Redirect.to(log.toFile()));
        try {
            for (Tag tag : tags) {
                process.sendLine(tag.spelling());
            }
            process.readLine(READY);
            return new ColdClientProcess(process, experiments);
        } catch (IOException e) {
            process.kill();
            throw e;
        }
    }

    /** Runs the experiments against a node and returns their timings, in order. */
    List<Timing> run(HostPort node) throws IOException {
        process.sendLine(node.toString());
        List<Timing> timings = new ArrayList<>();
        for (Experiment experiment : experiments) {
            String[] fields = process.readLine(experiment.name()).split(" ", -1);
            timings.add(new Timing(Long.parseLong(fields[0]), Integer.parseInt(fields[1])));
        }
        return timings;
    }

    @Override
    public void close() {
        process.kill();
    }

    /** The child process. Its arguments are the number of tags, then the experiments. */
    public static void main(String[] args) throws IOException {
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
                EventLoops loops = EventLoops.start("cold", 1, System::nanoTime)) {
            Workload workload = new Workload(input.lines()
                    .limit(Integer.parseInt(args[0]))
                    .map(Tag::parse)
                    .toList());
            System.out.println(READY + " " + args[0]);
            String address = input.readLine();
            if (address == null) {
                return; // the parent has ended
            }
            try (RpcClient node = Workload.connect(loops, HostPort.parse(address))) {
                for (String name : List.of(args).subList(1, args.length)) {
                    Experiment experiment = Experiment.valueOf(name);
                    Timing timing = experiment == Experiment.CONSUMER_FLOW
                            ? timedFlow(address)
                            : timed(experiment, workload, node);
                    System.out.println(name + " " + timing.nanos() + " " + timing.retries());
                }
            }
        }
    }

    /** Times all that a new consumer does: load Jena, parse the ontology, reason, connect and discover. */
    private static Timing timedFlow(String address) {
        long startNanos = System.nanoTime();
        try (RegistryClient client = RegistryClient.connect(address)) {
            ConsumerFlow.prepare().discover(client);
            return new Timing(
                    System.nanoTime() - startNanos, (int) client.counters().retries());
        }
    }

    private static Timing timed(Experiment experiment, Workload workload, RpcClient node) {
        if (experiment == Experiment.DISCOVER_AT_ONCE) {
            workload.send(workload.registerLookedUp(), node); // this cluster has only tags so far
        }
        Steps steps = workload.steps(experiment);
        int retriesBefore = workload.retries();
        long startNanos = System.nanoTime();
        TBase<?, ?> response = workload.send(steps, node);
        long nanos = System.nanoTime() - startNanos;
        workload.verify(response);
        return new Timing(nanos, workload.retries() - retriesBefore);
    }
}
