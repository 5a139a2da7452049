// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.model.Namespace;
import java.util.List;
import java.util.function.Supplier;

/** A source that reports its changes as they happen. */
public interface Source extends AutoCloseable {

    /** The most instances of one source. */
    int INSTANCES_MAX = 100_000;

    /**
     * Starts reading in the background. Failures are reported to the feed, and retried until the source is closed.
     *
     * @param watchdog is given the source's threads
     */
    void start(Feed feed, Watchdog watchdog);

    /** Identifies the source's copies. Call only after the feed's first contact. */
    Origin origin();

    /** Returns the namespaces that may have copies from an earlier run, among those that exist. */
    List<Namespace> targets(Supplier<List<Namespace>> existing);

    @Override
    void close();
}
