// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import io.tagbahn.annotation.Internal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/**
 * An error of the operating system for which the JDK has neither a type nor a code. Only its message identifies it, and the
 * C library translates that message. Each factory method therefore causes its error once, within this machine, to learn the
 * local wording. The factory methods may block. Immutable.
 *
 * @hidden
 */
@Internal
public final class SystemError {

    private static final SocketAddress ANY_LOOPBACK_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private static final int CONNECT_TIMEOUT_MILLIS = 1_000;

    /** The C library rejects an empty label without asking a name server. */
    private static final String IMPOSSIBLE_NAME = "empty..invalid";

    private interface Operation {
        void run() throws IOException;
    }

    private interface Experiment {
        /** Returns the message of the error, or an empty string if it did not occur. */
        String message() throws IOException;
    }

    private final String english;
    private final String local;

    private SystemError(String english, Experiment experiment) {
        String message;
        try {
            message = experiment.message();
        } catch (IOException e) {
            message = ""; // the preparation has failed, so this is another error
        }
        this.english = english;
        this.local = message.isEmpty() ? english : message;
    }

    /** {@code EPIPE}: the reader has closed a pipe. */
    public static SystemError brokenPipe() {
        return new SystemError("Broken pipe", () -> {
            Pipe pipe = Pipe.open();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                pipe.source().close();
                return messageOf(() -> sink.write(ByteBuffer.allocate(1)));
            }
        });
    }

    /** {@code ECONNREFUSED}: nothing listens on a port. */
    public static SystemError connectionRefused() {
        return new SystemError("Connection refused", () -> {
            // No other process can listen on the port of an open client connection.
            try (ServerSocketChannel server = ServerSocketChannel.open().bind(ANY_LOOPBACK_PORT);
                    SocketChannel client = SocketChannel.open();
                    SocketChannel refused = SocketChannel.open()) {
                connect(client, server.getLocalAddress());
                return messageOf(() -> connect(refused, client.getLocalAddress()));
            }
        });
    }

    /** {@code ECONNRESET}: the peer has aborted a connection. */
    public static SystemError connectionReset() {
        return new SystemError("Connection reset", () -> {
            try (ServerSocketChannel server = ServerSocketChannel.open().bind(ANY_LOOPBACK_PORT);
                    SocketChannel client = SocketChannel.open()) {
                connect(client, server.getLocalAddress());
                server.accept().setOption(StandardSocketOptions.SO_LINGER, 0).close();
                return messageOf(() -> client.write(ByteBuffer.allocate(1)));
            }
        });
    }

    /** {@code EAI_NONAME}: a host name is known not to exist. */
    public static SystemError noSuchName() {
        return new SystemError(
                "Name or service not known",
                () -> messageOf(() -> InetAddress.getAllByName(IMPOSSIBLE_NAME)).replace(IMPOSSIBLE_NAME, ""));
    }

    /** A firewall may drop even loopback traffic. */
    private static void connect(SocketChannel channel, SocketAddress address) throws IOException {
        channel.socket().connect(address, CONNECT_TIMEOUT_MILLIS);
    }

    private static String messageOf(Operation operation) {
        try {
            operation.run();
            return "";
        } catch (IOException e) {
            return e.getMessage() == null ? "" : e.getMessage();
        }
    }

    /** Returns true if an exception reports this error. */
    public boolean matches(Throwable error) {
        String message = String.valueOf(error.getMessage());
        return message.contains(local) || message.contains(english);
    }

    /** Returns the message in the language of this machine. */
    public String message() {
        return local;
    }
}
