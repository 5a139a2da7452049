// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.transport.LookupQuery;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NodeReport;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** What callers and Tagbahn's own libraries use of a client, or of one of its views. */
public interface ClientEngine {

    RegistryClientConfig config();

    ClientEngine inNamespace(Namespace namespace);

    ClientEngine withCallbackExecutor(Executor executor);

    /** Resolves a query through the cache. The stage completes on the callback executor. */
    <A> CompletionStage<A> lookupAsync(LookupQuery<A> query);

    /** Returns watches that deliver only what the registry sends, for tools and for code that retains instances itself. */
    Watches rawWatches();

    /** Returns the copy that the callers in this namespace share, which must be released exactly once. */
    SharedCopy acquireCopy();

    /** Returns what all callers of the client know about the hosts that have refused a connection. */
    RefusedHosts refusedHosts();

    /** Returns the status of the responding node, with its memory. */
    NodeReport report();

    /** Forgets the results of earlier lookups. */
    void clearCache();

    /** Returns the client's monotonic clock, in nanoseconds from an arbitrary origin. */
    LongSupplier nanos();

    /** Returns the threads on which this client's results depend, by name, for a watchdog. */
    Map<String, Executor> threads();

    /** Runs a task on a callback thread after a delay, unless the client is closed by then. */
    void after(Duration delay, Runnable task);

    boolean isClosed();
}
