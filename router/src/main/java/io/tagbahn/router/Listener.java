// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router;

import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A port of the router. */
public interface Listener extends AutoCloseable {

    /** Opens a listener. */
    @FunctionalInterface
    interface Factory {
        /** @throws UncheckedIOException if the address cannot be bound */
        Listener open(Dispatcher dispatcher);
    }

    /** Returns the name of the protocol, such as {@code http}. */
    String protocol();

    /** Returns the bound address. */
    InetSocketAddress address();

    /** Starts to read the listener's files again. */
    default void reload() {}

    /** Stops accepting calls. The stage completes when the calls in flight have ended, or the limit has passed. */
    CompletionStage<?> drain(Duration limit);

    /** Closes all connections and stops the listener's threads. */
    @Override
    void close();
}
