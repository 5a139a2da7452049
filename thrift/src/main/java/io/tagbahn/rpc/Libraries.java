// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.util.concurrent.ThreadAwareExecutor;
import io.tagbahn.concurrent.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.thrift.protocol.TProtocol;

/**
 * Detects versions of Netty and libthrift that an application has put in place of ours. It looks for what the code needs,
 * because version numbers do not survive repackaging. This class itself loads without either library.
 */
public final class Libraries {

    private static volatile boolean checked;

    private Libraries() {}

    /**
     * Checks the libraries on the class path, and initializes Netty so that it can be unloaded.
     *
     * @throws IllegalStateException if one is missing or too old; the message names it and the remedy
     */
    public static void require() {
        if (!checked) {
            disableFlightRecorderEvents();
            // Netty leaves a thread-local behind, which would keep this class loader alive through an application's
            // thread.
            try {
                CompletableFuture.runAsync(
                                Libraries::check,
                                task -> Threads.daemon("tagbahn-libraries", task)
                                        .start())
                        .join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RuntimeException cause ? cause : e;
            }
            checked = true;
        }
    }

    /**
     * Netty would add a listener to the JVM's Flight Recorder that is never removed, and so keep this class loader alive.
     * Relocation also renames the property, so that it affects no other copy of Netty.
     */
    private static void disableFlightRecorderEvents() {
        if (Libraries.class.getName().contains(".shaded.")) {
            System.getProperties().putIfAbsent("io.netty.jfr.enabled", "false");
        }
    }

    private static void check() {
        try {
            // This covers netty-transport, netty-common and netty-buffer, whose versions can differ.
            IoHandlerFactory.class.getMethod("newHandler", ThreadAwareExecutor.class);
            ByteBufAllocator.DEFAULT.directBuffer(1).release();
        } catch (LinkageError | NoSuchMethodException e) {
            throw conflict("Netty 4.2", e);
        }
        try {
            TProtocol.class.getMethod("incrementRecursionDepth");
        } catch (LinkageError | NoSuchMethodException e) {
            throw conflict("libthrift 0.23", e);
        }
    }

    private static IllegalStateException conflict(String library, Throwable cause) {
        return new IllegalStateException(
                "tagbahn-registry-client needs " + library
                        + " or newer, but the class path has an older version or none;"
                        + " replace that dependency with io.tagbahn:tagbahn-client, which brings its own copy",
                cause);
    }
}
