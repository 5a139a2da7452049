// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.client.internal.runtime.ClientEnvironment;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.runtime.SharedResources;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Runs a whole {@link RegistryClient}, with its copies, on the test's thread. */
public final class VirtualTimeClient implements AutoCloseable {

    private final SharedResources shared;
    private final RegistryClient client;

    private VirtualTimeClient(RegistryClientConfig config, SharedResources shared) {
        this.shared = shared;
        this.client = new RegistryClient(ClientRuntime.start(config, shared, Optional.empty()));
    }

    public RegistryClient client() {
        return client;
    }

    /** Closing the client itself would block the only thread that can deregister. */
    @Override
    public void close() {
        shared.close();
    }

    /** @param durations draws how long a run of the reasoner or a query takes */
    public static VirtualTimeClient connect(
            SteppedTimer timer, RegistryNode node, Function<ClientContext.Job, Duration> durations) {
        return connect(timer, node, TokenSource.NONE, durations);
    }

    public static VirtualTimeClient connect(
            SteppedTimer timer, RegistryNode node, TokenSource token, Function<ClientContext.Job, Duration> durations) {
        ClientEnvironment environment = new ClientEnvironment() {
            @Override
            public Scheduler timer(Scheduler real) {
                return timer;
            }

            @Override
            public Executor executor(Executor real) {
                return timer;
            }

            @Override
            public ExecutorService workers(ClientContext.Job job, ExecutorService real) {
                return new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>()) {
                    @Override
                    public void execute(Runnable task) {
                        timer.after(durations.apply(job), task);
                    }
                };
            }

            @Override
            public OptionalLong threadCpuNanos() {
                return OptionalLong.of(0);
            }

            @Override
            public RegistryNode node(RegistryNode real) {
                return node;
            }
        };
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(node.address().toString())
                .withNodes(NodesConfig.defaults().withoutFollowing())
                .withToken(token)
                .withFallback(false);
        SharedResources shared = new SharedResources(config, timer, timer, new Random(1), environment);
        return new VirtualTimeClient(config, shared);
    }
}
