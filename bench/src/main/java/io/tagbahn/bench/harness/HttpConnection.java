// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A blocking HTTP/1.1 connection to the loopback. Sending and receiving are separate steps, so one thread can time a
 * request on one connection against a response on another, with no thread switch in the measurement.
 */
public final class HttpConnection implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 30_000;

    /** A request. A body is sent as JSON. */
    public record Request(String method, String path, String body) {

        public static Request get(String path) {
            return new Request("GET", path, "");
        }
    }

    /** A response. The names of its headers are in lower case. */
    public record Response(int status, Map<String, String> headers, String body) {

        /** Whether the status is 2xx and the body contains all the texts. */
        public boolean isOk(List<String> expected) {
            return status / 100 == 2 && expected.stream().allMatch(body::contains);
        }

        /** Returns this response, or fails unless it {@linkplain #isOk is as expected}. */
        public Response require(List<String> expected) throws IOException {
            if (!isOk(expected)) {
                throw new IOException("expected 2xx with " + expected + ", got " + status + " " + body.strip());
            }
            return this;
        }
    }

    private final Socket socket;
    private final InputStream in;

    public HttpConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new BufferedInputStream(socket.getInputStream());
    }

    /** Sends one request on a new connection. */
    public static Response call(int port, Request request) throws IOException {
        try (HttpConnection connection = new HttpConnection(port)) {
            return connection.call(request);
        }
    }

    public Response call(Request request) throws IOException {
        send(request);
        return receive();
    }

    public void send(Request request) throws IOException {
        String content = request.body().isEmpty()
                ? ""
                : "Content-Type: application/json\r\nContent-Length: "
                        + request.body().getBytes(StandardCharsets.UTF_8).length + "\r\n";
        String text = request.method() + " " + request.path() + " HTTP/1.1\r\nHost: 127.0.0.1:" + socket.getPort()
                + "\r\n" + content + "\r\n" + request.body();
        socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Reads a whole response. */
    public Response receive() throws IOException {
        Response head = receiveHead();
        StringBuilder body = new StringBuilder();
        if (head.headers().containsKey("transfer-encoding")) {
            for (String chunk = receiveChunk(); !chunk.isEmpty(); chunk = receiveChunk()) {
                body.append(chunk);
            }
        } else {
            body.append(text(Integer.parseInt(head.headers().getOrDefault("content-length", "0"))));
        }
        return new Response(head.status(), head.headers(), body.toString());
    }

    /** Reads the status and the headers, and leaves the body unread. */
    public Response receiveHead() throws IOException {
        int status = Integer.parseInt(line().split(" ", 3)[1]);
        Map<String, String> headers = new HashMap<>();
        for (String line = line(); !line.isEmpty(); line = line()) {
            String[] header = line.split(":", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip());
        }
        return new Response(status, headers, "");
    }

    /** Reads the next chunk of a chunked body. The last one is empty. */
    public String receiveChunk() throws IOException {
        String chunk = text(Integer.parseInt(line(), 16));
        line();
        return chunk;
    }

    private String text(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw closed();
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw closed();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    private EOFException closed() {
        return new EOFException("port " + socket.getPort() + " closed the connection before the response was complete");
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
