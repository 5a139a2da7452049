// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A proxy that forwards requests unchanged and corrupts responses. */
final class CorruptingProxy implements AutoCloseable {

    /** After the frame length come the version, the name length and the name. */
    private static final int NAME_AT = 2 * Integer.BYTES;

    private final InetSocketAddress target;
    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicInteger spoilt = new AtomicInteger();
    private final AtomicInteger answers = new AtomicInteger();
    private volatile Way way = Way.AS_IT_IS;

    /** The ways to corrupt a response. */
    enum Way {
        AS_IT_IS,
        /** Seeded random bytes of the same length. */
        GARBAGE,
        /** Half of the response, then the connection closes. */
        CUT_SHORT,
        /** Half of the response, then silence on that connection. */
        HALF,
        /** An HTTP response. */
        HTTP,
        /** A frame length above the limit. */
        HUGE,
        /** A negative frame length. */
        NEGATIVE,
        /** An empty frame. */
        EMPTY,
        /** A response to an unknown call. */
        OF_ANOTHER_CALL,
        /** A response for another method. */
        OF_ANOTHER_METHOD,
        /** A valid header with truncated fields, in a frame of matching length. */
        WITHOUT_END;

        boolean ends() {
            return this == CUT_SHORT || this == HTTP;
        }
    }

    CorruptingProxy(InetSocketAddress target) throws IOException {
        this.target = target;
        this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::accept);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    /** Sets how later responses are corrupted. */
    void set(Way now) {
        way = now;
    }

    /** The number of responses received. */
    int answers() {
        return answers.get();
    }

    /** The number of responses corrupted. */
    int spoilt() {
        return spoilt.get();
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket inbound = server.accept();
                sockets.add(inbound);
                Socket outbound = new Socket(target.getAddress(), target.getPort());
                sockets.add(outbound);
                start(() -> bring(inbound, outbound));
                start(() -> answer(outbound, inbound));
            } catch (IOException e) {
                sockets.removeIf(Socket::isClosed); // the target is down or this proxy is closed
            }
        }
    }

    private void bring(Socket from, Socket to) {
        byte[] buffer = new byte[16 * 1024];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                out.write(buffer, 0, count);
            }
        } catch (IOException e) {
            sockets.removeIf(Socket::isClosed); // one side closed
        }
    }

    private void answer(Socket from, Socket to) {
        try (from;
                to) {
            DataInputStream in = new DataInputStream(from.getInputStream());
            OutputStream out = to.getOutputStream();
            boolean mute = false;
            while (true) {
                byte[] frame = new byte[in.readInt()];
                in.readFully(frame);
                Way now = way;
                answers.incrementAndGet();
                if (now != Way.AS_IT_IS) {
                    spoilt.incrementAndGet();
                }
                if (!mute) {
                    out.write(told(now, frame));
                }
                if (now.ends()) {
                    return;
                }
                mute |= now == Way.HALF;
            }
        } catch (IOException e) {
            sockets.removeIf(Socket::isClosed); // one side closed
        }
    }

    /** The bytes that replace the frame. */
    private static byte[] told(Way way, byte[] frame) {
        byte[] whole = framed(frame);
        return switch (way) {
            case AS_IT_IS -> whole;
            case GARBAGE -> {
                byte[] garbage = new byte[whole.length];
                new Random(frame.length).nextBytes(garbage);
                yield garbage;
            }
            case CUT_SHORT, HALF -> Arrays.copyOf(whole, whole.length / 2);
            case HTTP ->
                "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 4\r\n\r\nbusy".getBytes(StandardCharsets.UTF_8);
            case HUGE ->
                ByteBuffer.allocate(Integer.BYTES).putInt(Integer.MAX_VALUE).array();
            case NEGATIVE -> ByteBuffer.allocate(Integer.BYTES).putInt(-1).array();
            case EMPTY -> framed(new byte[0]);
            case OF_ANOTHER_CALL -> {
                ByteBuffer other = ByteBuffer.wrap(frame);
                int sequenceIdAt = NAME_AT + other.getInt(Integer.BYTES);
                yield framed(other.putInt(sequenceIdAt, other.getInt(sequenceIdAt) + 1_000_000)
                        .array());
            }
            case OF_ANOTHER_METHOD -> {
                frame[NAME_AT] = (byte) (frame[NAME_AT] ^ 1);
                yield framed(frame);
            }
            case WITHOUT_END -> framed(Arrays.copyOf(frame, frame.length - (frame.length - NAME_AT) / 2));
        };
    }

    private static byte[] framed(byte[] frame) {
        return ByteBuffer.allocate(Integer.BYTES + frame.length)
                .putInt(frame.length)
                .put(frame)
                .array();
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : sockets) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
