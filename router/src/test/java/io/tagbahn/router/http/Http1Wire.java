// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** HTTP/1.1 on a blocking socket. */
final class Http1Wire implements Wire {

    private static final int CHUNK_BYTES = 5_000;

    private final Socket socket;
    private final InputStream in;
    private boolean headRequest;

    Http1Wire(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    @Override
    public Message readHead() throws IOException {
        String start = readLine().replace("HTTP/1.1", "").strip();
        return noteMethod(new Message(start, readFields(), "", List.of()));
    }

    private Message noteMethod(Message message) {
        headRequest = message.isResponse() ? headRequest : message.start().startsWith("HEAD ");
        return message;
    }

    private boolean isBodiless(Message message) {
        return message.isResponse() && (headRequest || message.start().matches("(1..|204|304).*"));
    }

    @Override
    public Message readBody(Message head) throws IOException {
        if (isBodiless(head)) {
            return head;
        }
        if (head.header("transfer-encoding").orElse("").endsWith("chunked")) {
            StringBuilder body = new StringBuilder();
            for (int size = Integer.parseInt(readLine(), 16); size > 0; size = Integer.parseInt(readLine(), 16)) {
                body.append(readBytes(size));
                readLine();
            }
            return head.streamed(body.toString(), readFields());
        }
        if (head.header("content-length").isPresent()) {
            return head.streamed(
                    readBytes(Integer.parseInt(head.header("content-length").get())), List.of());
        }
        return head.isResponse() ? head.streamed(readToEnd(), List.of()) : head;
    }

    private List<String> readFields() throws IOException {
        List<String> fields = new ArrayList<>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            fields.add(line);
        }
        return fields;
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the connection ended after: " + line);
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 1);
    }

    String readBytes(int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the connection ended after " + bytes.length + " of " + count + " bytes");
        }
        return new String(bytes, ISO_8859_1);
    }

    String readToEnd() throws IOException {
        return new String(in.readAllBytes(), ISO_8859_1);
    }

    String closeAndReadToEnd() throws IOException {
        socket.shutdownOutput();
        return readToEnd();
    }

    private boolean isChunked(Message message) {
        return !isBodiless(message)
                && message.header("content-length").isEmpty()
                && (message.isResponse() || !message.isEmpty());
    }

    @Override
    public void writeHead(Message message) throws IOException {
        String start = noteMethod(message).start();
        String line =
                message.isResponse() ? "HTTP/1.1 " + start + (start.contains(" ") ? "" : " ") : start + " HTTP/1.1";
        Message framed = isChunked(message) ? message.with("Transfer-Encoding: chunked") : message;
        writeBytes(line + "\r\n" + lines(framed.headers()));
    }

    @Override
    public void writeBody(Message message) throws IOException {
        String body = message.body();
        if (!isChunked(message)) {
            writeBytes(body);
            return;
        }
        for (int from = 0; from < body.length(); from += CHUNK_BYTES) {
            String chunk = body.substring(from, Math.min(body.length(), from + CHUNK_BYTES));
            writeBytes(Integer.toHexString(chunk.length()) + "\r\n" + chunk + "\r\n");
        }
        writeBytes("0\r\n" + lines(message.trailers()));
    }

    private static String lines(List<String> fields) {
        return String.join("\r\n", fields) + (fields.isEmpty() ? "\r\n" : "\r\n\r\n");
    }

    void writeBytes(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
