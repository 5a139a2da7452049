// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running router: its listeners and their shared {@link Dispatcher}. */
public final class Router implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(20);
    /** Allowance for a listener to finish after the drain timeout. */
    private static final Duration DRAIN_SLACK = Duration.ofSeconds(1);

    private static final Logger log = LoggerFactory.getLogger(Router.class);

    private final Dispatcher dispatcher;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    private Router(Dispatcher dispatcher) {
        this.dispatcher = dispatcher;
    }

    /**
     * Opens the listeners. The registry need not be reachable yet.
     *
     * @param registry must stay open until the router is closed
     * @throws UncheckedIOException if an address cannot be bound
     */
    public static Router start(RegistryClient registry, RouterConfig config, List<Listener.Factory> listeners) {
        Router router = new Router(new Dispatcher(registry, config));
        try {
            listeners.forEach(factory -> router.listeners.add(factory.open(router.dispatcher)));
        } catch (RuntimeException e) {
            router.close();
            throw e;
        }
        router.dispatcher.watchdog().start();
        return router;
    }

    /**
     * Waits until the registry has responded and the targets of all routes have their first instance list.
     *
     * @return false if the timeout passed first
     * @throws Unauthorized if the registry refuses the client's token
     * @throws io.tagbahn.model.NotFound if the client's namespace does not exist
     */
    public boolean awaitReady(Duration timeout) {
        long deadline = dispatcher.nanos().getAsLong() + timeout.toNanos();
        try {
            while (dispatcher.state() == Dispatcher.State.STARTING) {
                if (dispatcher.targets().isWarm() && isRegistryUp()) {
                    dispatcher.enter(Dispatcher.State.READY);
                } else if (dispatcher.nanos().getAsLong() - deadline >= 0) {
                    return false;
                } else {
                    Thread.sleep(POLL.toMillis());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return dispatcher.state() == Dispatcher.State.READY;
    }

    private boolean isRegistryUp() {
        try {
            dispatcher.registry().status();
            checkNamespace();
            return true;
        } catch (Unreachable | NotReady | OutcomeUnknown | Overloaded e) {
            log.debug("the registry is unavailable: {}", e.getMessage());
            return false;
        }
    }

    /** Unlike a status call, any authorized read fails if the router's namespace does not exist. */
    private void checkNamespace() {
        try {
            dispatcher.registry().members();
        } catch (Unauthorized e) {
            log.warn(
                    "the registry denies the router access, so calls fail until it has a token with the read scope: {}",
                    e.getMessage());
        }
    }

    /** Reads the routes and the TLS files again, even if they seem unchanged. Invalid files are logged and not used. */
    public void reload() {
        listeners.forEach(Listener::reload);
    }

    public List<Listener> listeners() {
        return List.copyOf(listeners);
    }

    /** Returns the bound address of a protocol's listener. */
    public InetSocketAddress address(String protocol) {
        return listeners.stream()
                .filter(listener -> listener.protocol().equals(protocol))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no listener for " + protocol))
                .address();
    }

    /** Stops accepting calls, lets those in flight end within the drain timeout, and closes everything. Idempotent. */
    @Override
    public synchronized void close() {
        if (dispatcher.state() == Dispatcher.State.DRAINING) {
            return;
        }
        dispatcher.enter(Dispatcher.State.DRAINING);
        Duration limit = dispatcher.config().drainTimeout();
        try {
            Futures.all(listeners.stream().map(each -> each.drain(limit)).toList())
                    .toCompletableFuture()
                    .get(limit.plus(DRAIN_SLACK).toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            log.warn("closing with calls still in flight after {} ms", limit.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        dispatcher.watchdog().close();
        for (int i = listeners.size() - 1; i >= 0; i--) {
            listeners.get(i).close();
        }
        dispatcher.close();
    }
}
