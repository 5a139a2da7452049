// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import java.util.List;
import java.util.function.BiFunction;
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

    /**
     * Lets the source take the settings that it cannot read from the copies of an earlier run, and publish the result. Call
     * only after the feed's first contact.
     *
     * @param copies reads this import's copies of a service; its exceptions are passed on
     */
    default void recall(BiFunction<Namespace, ServiceName, List<Entry>> copies) {}

    @Override
    void close();
}
