// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.route;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/**
 * Main class of a backend for large bodies. {@code POST /} returns the checksum of the request's body, and
 * {@code GET /N} returns a body of N MiB.
 */
final class StreamBackend {

    /** A receiver waits this long before it reads, so that a proxy without backpressure runs out of memory. */
    static final Duration STALL = Duration.ofSeconds(1);

    static final int MEBIBYTE = 1 << 20;

    private StreamBackend() {}

    /** @param args the port */
    public static void main(String[] args) throws IOException {
        HttpServer server = HttpServer.create(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])), 0);
        server.createContext("/", StreamBackend::answer);
        server.start();
        System.out.println("ready");
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (exchange.getRequestMethod().equals("POST")) {
                byte[] checksum = Long.toString(read(exchange.getRequestBody())).getBytes(StandardCharsets.US_ASCII);
                exchange.sendResponseHeaders(200, checksum.length);
                exchange.getResponseBody().write(checksum);
            } else {
                int mebibytes =
                        Integer.parseInt(exchange.getRequestURI().getPath().substring(1));
                exchange.sendResponseHeaders(200, (long) mebibytes * MEBIBYTE);
                write(exchange.getResponseBody(), mebibytes);
            }
        }
    }

    /** Writes numbered blocks of random bytes, the same on every call, and returns their checksum. */
    static long write(OutputStream out, int mebibytes) throws IOException {
        ByteBuffer block = ByteBuffer.allocate(MEBIBYTE / 16);
        new SplittableRandom(1).nextBytes(block.array());
        CheckedOutputStream checked = new CheckedOutputStream(out, new CRC32C());
        for (int i = 0; i < mebibytes * 16; i++) {
            checked.write(block.putInt(0, i).array());
        }
        return checked.getChecksum().getValue();
    }

    /** Stalls, reads to the end, and returns the checksum. */
    static long read(InputStream in) throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(STALL.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        CheckedInputStream checked = new CheckedInputStream(in, new CRC32C());
        checked.transferTo(OutputStream.nullOutputStream());
        return checked.getChecksum().getValue();
    }
}
