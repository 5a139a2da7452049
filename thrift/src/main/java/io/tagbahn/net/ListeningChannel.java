// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.net;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.concurrent.TimeUnit;

/**
 * A listening socket that reports when its port is free. The JDK closes a registered socket only in the selector's next
 * round, and the kernel accepts connections until then.
 */
// The promise reports the outcome, so the other futures can be ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class ListeningChannel extends NioServerSocketChannel {

    /** Closes the channel. The result completes once the kernel refuses new connections. */
    Future<Boolean> release() {
        Promise<Boolean> released = eventLoop().newPromise();
        if (eventLoop().isShuttingDown()) {
            return released.setSuccess(true); // the loop closes its channels itself
        }
        close().addListener(closed -> completeOnceDeregistered(released));
        return released;
    }

    private void completeOnceDeregistered(Promise<Boolean> released) {
        if (javaChannel().isRegistered()) {
            eventLoop().schedule(() -> completeOnceDeregistered(released), 1, TimeUnit.MILLISECONDS);
        } else {
            released.setSuccess(true);
        }
    }
}
