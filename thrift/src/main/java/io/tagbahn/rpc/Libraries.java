// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.util.concurrent.ThreadAwareExecutor;
import org.apache.thrift.protocol.TProtocol;

/**
 * Detects versions of Netty and libthrift that an application has put in place of ours. It looks for what the code needs,
 * because version numbers do not survive repackaging. This class itself loads without either library.
 */
public final class Libraries {

    private Libraries() {}

    /**
     * Checks the libraries on the class path.
     *
     * @throws IllegalStateException if one is missing or too old; the message names it and the remedy
     */
    public static void require() {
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
