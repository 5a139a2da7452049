// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.route;

import io.tagbahn.bench.paired.Sample;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/** Sends a large body to a {@link StreamBackend}, or fetches one, and measures MiB per second. */
final class StreamClient {

    private static final int TIMEOUT_MILLIS = 60_000;

    private final int mebibytes;
    private final long checksum;

    StreamClient(int mebibytes) throws IOException {
        this.mebibytes = mebibytes;
        this.checksum = StreamBackend.write(OutputStream.nullOutputStream(), mebibytes);
    }

    Sample upload(int port) throws IOException {
        long startNanos = System.nanoTime();
        HttpURLConnection connection = open(port, "/");
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode((long) mebibytes * StreamBackend.MEBIBYTE);
        try (OutputStream out = connection.getOutputStream()) {
            StreamBackend.write(out, mebibytes);
        }
        try (InputStream in = connection.getInputStream()) {
            return sample(startNanos, new String(in.readAllBytes(), StandardCharsets.US_ASCII));
        }
    }

    Sample download(int port) throws IOException {
        long startNanos = System.nanoTime();
        try (InputStream in = open(port, "/" + mebibytes).getInputStream()) {
            return sample(startNanos, Long.toString(StreamBackend.read(in)));
        }
    }

    private static HttpURLConnection open(int port, String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + path).toURL().openConnection(java.net.Proxy.NO_PROXY);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        return connection;
    }

    private Sample sample(long startNanos, String receivedChecksum) {
        double seconds = (System.nanoTime() - startNanos - StreamBackend.STALL.toNanos()) / 1e9;
        return receivedChecksum.equals(Long.toString(checksum))
                ? new Sample(mebibytes / seconds, Double.NaN, 1, 0)
                : new Sample(0, Double.NaN, 0, 1);
    }
}
