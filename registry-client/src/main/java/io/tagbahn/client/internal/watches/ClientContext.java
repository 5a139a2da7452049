// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.watches;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.cache.DiscoveryCache;
import io.tagbahn.client.internal.cache.MissingHosts;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.client.internal.transport.PollingContext;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;

/** What watches and inference use of a client, or of one of its views. */
public interface ClientContext {

    /** The work of inference that has threads of its own. */
    enum Job {
        ONTOLOGIES,
        REASONER,
        QUERIES
    }

    RegistryClientConfig config();

    RegistryCalls calls();

    /** Returns a secret that all processes with this client's token share, and that no node stores. It is empty without a token. */
    String sharedSecret();

    Scheduler timer();

    LongSupplier nanos();

    InstantSource clock();

    /** Reads a clock that counts the CPU time of the current thread, and of the runs of the reasoner for which it has waited. */
    long threadCpuNanos();

    /** Returns the context for polling loops, which run until the client is closed. */
    PollingContext polling();

    /** Returns the single inference thread, which rejects tasks when its queue is full. */
    Executor inference();

    /** Returns the threads for a job, which are the given ones unless the client is simulated. */
    ExecutorService workers(Job job, ExecutorService real);

    ClientContext inNamespace(Namespace namespace);

    ClientContext withoutFallback();

    /** Returns a view whose reads do not appear in the registry's record of callers. */
    ClientContext unrecorded();

    /** Returns what the client has cached for a query, in this process or in its cache file. */
    <A> Optional<DiscoveryCache.CachedResult<A>> cached(LookupQuery<A> query);

    /** Caches a result that no lookup has fetched, if the client has a cache file. */
    <A> void save(LookupQuery<A> query, A result, Duration age);

    MissingHosts missingHosts();

    /** Returns an empty cache, for results that the registry's own inference would not give. */
    DiscoveryCache newCache();

    /** Runs an action, which must be idempotent and remove itself, when this client or one of its parents closes. */
    void addCloseAction(Runnable action);

    void removeCloseAction(Runnable action);

    /** If the client closes before some work is done, it runs {@code hurry} and waits briefly for the work, which may still make calls. */
    void finishOnClose(CompletionStage<Void> work, Runnable hurry);

    boolean isClosed();
}
