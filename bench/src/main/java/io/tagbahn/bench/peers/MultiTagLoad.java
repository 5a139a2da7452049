// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.paired.Comparison;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.process.ChildProcesses;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Fills new clusters with instances that have ten tags. The first fifth of the instances gives the cold rate, and the
 * last two fifths give the warm rate. Only one cluster runs at a time, because a full one has background work.
 */
record MultiTagLoad(PeersPlan plan, int nodes) {

    private static final int TAGS = 10;
    private static final int SERVICE_SIZE = 20;
    private static final int GENRES = 97;

    /** The figures of one program in one round. */
    private record Turn(
            String name, Contender.Role role, Sample cold, Sample coldMemory, Sample warm, Sample fullMemory) {}

    private static int coldEnd(PeersPlan plan) {
        return plan.multiTagInstances() / 5;
    }

    private static int warmStart(PeersPlan plan) {
        return 3 * coldEnd(plan);
    }

    /** Describes the measurement for the report. */
    static String method(PeersPlan plan) {
        return ("multi-tag: in each round, a new cluster takes %d registrations in batches of %d concurrent requests. "
                        + "The %d instances of a service share %d tags, and etcd gets a transaction with one more key per tag. "
                        + "The cold rate covers the first %d, and the warm rate those after %d. A refused registration counts "
                        + "as an error and is sent again. Memory is per node. Rounds: %d.")
                .formatted(
                        plan.multiTagInstances(),
                        plan.connections(),
                        SERVICE_SIZE,
                        TAGS,
                        coldEnd(plan),
                        warmStart(plan),
                        plan.rounds().rounds());
    }

    List<Comparison> compare(List<Registry.Starter> starters, ChildProcesses children, Progress progress)
            throws IOException, InterruptedException {
        Map<String, List<Turn>> turns = new LinkedHashMap<>();
        List<Registry.Starter> order = new ArrayList<>(starters);
        int stepsPerSize = plan.rounds().rounds() * order.size();
        int step = plan.nodes().indexOf(nodes) * stepsPerSize;
        for (int round = 1; round <= plan.rounds().rounds(); round++) {
            for (Registry.Starter starter : order) {
                try (ChildProcesses group = children.group("turn-" + step)) {
                    Registry registry = starter.start(group, nodes);
                    progress.at(
                            (double) step++ / (plan.nodes().size() * stepsPerSize),
                            nodes + "-node clusters: filling " + registry.name() + ", round " + round);
                    turns.computeIfAbsent(registry.name(), name -> new ArrayList<>())
                            .add(fill(registry, group));
                }
            }
            Collections.rotate(order, -1);
        }
        return List.of(
                row("cold", Comparison.Unit.PER_SECOND, turns.values(), Turn::cold),
                row("warm", Comparison.Unit.PER_SECOND, turns.values(), Turn::warm),
                row("memory-" + coldEnd(plan), Comparison.Unit.MEBIBYTES, turns.values(), Turn::coldMemory),
                row("memory-" + plan.multiTagInstances(), Comparison.Unit.MEBIBYTES, turns.values(), Turn::fullMemory));
    }

    private Comparison row(
            String name, Comparison.Unit unit, Collection<List<Turn>> programs, Function<Turn, Sample> figure) {
        List<Comparison.Result> results = programs.stream()
                .map(turns -> new Comparison.Result(
                        turns.get(0).name(),
                        turns.get(0).role(),
                        turns.stream().map(figure).toList()))
                .toList();
        return new Comparison(PeerRow.MULTI_TAG + "-" + name, nodes, unit, results);
    }

    private Turn fill(Registry registry, ChildProcesses children) throws IOException, InterruptedException {
        // A cluster that has just formed may refuse writes, which must not count against its rate.
        new Catalog(1).load(registry, children);
        Sample cold = register(registry, children, 0, coldEnd(plan));
        Sample coldMemory = registry.memory();
        Sample warmUp = register(registry, children, coldEnd(plan), warmStart(plan));
        Sample last = register(registry, children, warmStart(plan), plan.multiTagInstances());
        Sample fullMemory = registry.memory();
        verify(registry, children);
        Sample warm = new Sample(last.value(), Double.NaN, last.operations(), warmUp.errors() + last.errors());
        return new Turn(registry.name(), registry.role(), cold, coldMemory, warm, fullMemory);
    }

    /** Registers a range of instances. Refused requests are repeated, so that all programs hold the same data. */
    private Sample register(Registry registry, ChildProcesses children, int from, int to)
            throws IOException, InterruptedException {
        RegistryApi api = registry.api();
        List<HttpConnection.Request> requests = IntStream.range(from, to)
                .mapToObj(i ->
                        api.registerWithTags(name(i / SERVICE_SIZE), id(i), i % SERVICE_SIZE, tags(i / SERVICE_SIZE)))
                .toList();
        List<HttpConnection.Request> refused = new ArrayList<>();
        long startNanos = System.nanoTime();
        Catalog.sendAll(registry.httpPorts(), plan.connections(), requests, (request, response) -> {
            children.checkStop();
            if (!response.isOk(api.registered())) {
                refused.add(request);
            }
        });
        for (HttpConnection.Request request : refused) {
            await(registry, children, 0, request, api.registered());
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        return new Sample(requests.size() / seconds, Double.NaN, requests.size(), refused.size());
    }

    /** Fails unless a lookup by tag finds every instance. The node and the tag vary from service to service. */
    private void verify(Registry registry, ChildProcesses children) throws IOException, InterruptedException {
        RegistryApi api = registry.api();
        for (int first = 0; first < plan.multiTagInstances(); first += SERVICE_SIZE) {
            int service = first / SERVICE_SIZE;
            List<String> ids = IntStream.range(first, Math.min(first + SERVICE_SIZE, plan.multiTagInstances()))
                    .mapToObj(i -> api.inEvents(id(i)))
                    .toList();
            await(
                    registry,
                    children,
                    service % nodes,
                    api.lookupByTag(name(service), tags(service).get(service % TAGS)),
                    ids);
        }
    }

    /** Repeats a request until the node's response has the expected texts. */
    private static void await(
            Registry registry, ChildProcesses children, int node, HttpConnection.Request request, List<String> expected)
            throws IOException, InterruptedException {
        children.await(registry.name() + " to hold all instances", registry.processes(), () -> {
            HttpConnection.call(registry.httpPorts().get(node), request).require(expected);
            return true;
        });
    }

    private static String name(int service) {
        return "s" + service;
    }

    private static String id(int instance) {
        return "i%07d".formatted(instance);
    }

    private static List<String> tags(int service) {
        return IntStream.range(0, TAGS)
                .mapToObj(tag ->
                        "<http://example.org/ring#Work%d> <http://example.org/ring#has%d> <http://example.org/ring#Genre%d>"
                                .formatted(service, tag, service % GENRES))
                .toList();
    }
}
