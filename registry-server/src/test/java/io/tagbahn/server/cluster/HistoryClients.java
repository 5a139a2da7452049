// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.history.History;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Unreachable;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.cluster.SimulatedCluster.SimulatedNode;
import io.tagbahn.server.service.Services;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** What the simulated clients of one history share: their way to the nodes, and the names of their instances. */
final class HistoryClients {

    /** The token that all clients present. A cluster that requires no tokens ignores it. */
    static final Token.Created TOKEN = Token.bootstrap(Optional.empty(), Instant.EPOCH, new SplittableRandom(0));

    final SimulatedCluster cluster;
    final History history;
    final SplittableRandom random;

    /** The name in the history of each instance, by its port less one. */
    private final List<String> names = new ArrayList<>();

    HistoryClients(SimulatedCluster cluster, History history) {
        this.cluster = cluster;
        this.history = history;
        this.random = cluster.random.split();
    }

    /** Returns an instance with an id and a port of its own. */
    Instance newInstance(String namespace, String service) {
        String id = "i" + names.size();
        names.add(History.inNamespace(namespace, id));
        return Instance.of(new ServiceName(service), HostPort.parse("10.0.0.1:" + names.size()))
                .withId(new InstanceId(id));
    }

    String nameAt(int port) {
        return names.get(port - 1);
    }

    String nameOf(Instance instance) {
        return nameAt(instance.port());
    }

    /** Returns any node whose process exists. It may be starting, stopping or paused. */
    Optional<SimulatedNode> anyNode() {
        return anyOf(cluster.running());
    }

    /** Returns a node that has its data, and may be paused. */
    Optional<SimulatedNode> anyReadyNode() {
        return anyOf(cluster.running().stream()
                .filter(node -> node.cluster.isReady())
                .toList());
    }

    private Optional<SimulatedNode> anyOf(List<SimulatedNode> nodes) {
        return nodes.isEmpty() ? Optional.empty() : Optional.of(nodes.get(random.nextInt(nodes.size())));
    }

    static CallContext in(String namespace) {
        return CallContext.NONE
                .withToken(Optional.of(TOKEN.text().reveal()))
                .withNamespace(new Namespace(namespace))
                .withDeadline(Duration.ofSeconds(2));
    }

    /** Sends a request to the services that all of a node's interfaces call. */
    <T> CompletionStage<T> call(SimulatedNode node, Function<Services, CompletionStage<T>> request) {
        return cluster.call(
                node, deadline -> request.apply(node.services.orElseThrow().all()));
    }

    /** Repeats a request at random nodes until it succeeds. */
    <T> CompletionStage<T> insist(Function<Services, CompletionStage<T>> request, Runnable onFailure) {
        CompletableFuture<T> response = new CompletableFuture<>();
        anyReadyNode()
                .map(node -> call(node, request))
                .orElseGet(() -> CompletableFuture.failedFuture(new Unreachable("no node is ready")))
                .whenComplete((value, error) -> {
                    if (error == null) {
                        response.complete(value);
                    } else {
                        onFailure.run();
                        cluster.at(
                                Duration.ofMillis(500),
                                () -> insist(request, onFailure).thenAccept(response::complete));
                    }
                });
        return response;
    }

    /** Runs a task now, and then at a fixed rate. */
    void every(Duration interval, Runnable task) {
        task.run();
        cluster.at(interval, () -> every(interval, task));
    }

    /** Rethrows an error that no request should ever end with. */
    void expect(Throwable error) {
        Throwable cause = Futures.cause(error);
        if (!(cause instanceof RegistryException)) {
            cluster.at(Duration.ZERO, () -> {
                throw new AssertionError(cluster.members.seedText() + ": a request failed unexpectedly", cause);
            });
        }
    }
}
