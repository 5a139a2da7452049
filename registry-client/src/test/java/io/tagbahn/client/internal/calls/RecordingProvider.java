// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.zip.CRC32;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * A provider's process, which serves HTTP and HTTPS on one port. It appends the id and the checksum of each complete request to a journal
 * before it responds, and fails at random points. Its arguments are its name, its port, the journal, a seed and the chance of each fault.
 */
record RecordingProvider(String name, OutputStream journal, Random random, double faultChance) {

    private static final int TLS_HANDSHAKE = 22;

    public static void main(String[] args) throws Exception {
        RecordingProvider provider = new RecordingProvider(
                args[0],
                new FileOutputStream(args[2], true),
                new Random(Long.parseLong(args[3])),
                Double.parseDouble(args[4]));
        SSLSocketFactory tls = SSLContext.getDefault().getSocketFactory();
        try (ServerSocket server =
                new ServerSocket(Integer.parseInt(args[1]), 1_000, InetAddress.getLoopbackAddress())) {
            System.out.println("ready");
            while (true) {
                Socket connection = server.accept();
                new Thread(() -> provider.serve(connection, tls)).start();
            }
        }
    }

    static long checksum(byte[] body) {
        CRC32 sum = new CRC32();
        sum.update(body);
        return sum.getValue();
    }

    private boolean fails() {
        return random.nextDouble() < faultChance;
    }

    private void perhapsReset(Socket connection) throws IOException {
        if (fails()) {
            connection.setSoLinger(random.nextBoolean(), 0);
            throw new IOException("reset");
        }
    }

    private void serve(Socket connection, SSLSocketFactory tls) {
        try (connection) {
            connection.setTcpNoDelay(true);
            perhapsReset(connection);
            int first = connection.getInputStream().read();
            Socket socket = connection;
            if (first == TLS_HANDSHAKE) {
                SSLSocket secured = (SSLSocket)
                        tls.createSocket(connection, new ByteArrayInputStream(new byte[] {TLS_HANDSHAKE}), true);
                secured.setEnabledProtocols(
                        new String[] {faultChance > 0 && random.nextBoolean() ? "TLSv1.2" : "TLSv1.3"});
                secured.setNeedClientAuth(random.nextDouble() < 2 * faultChance); // the caller has no certificate
                socket = secured;
            }
            DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            while (answer(connection, in, socket.getOutputStream())) {
                perhapsReset(connection);
            }
            socket.close();
        } catch (IOException e) {
            System.err.println(e);
        }
    }

    /** Returns whether the connection stays open. */
    private boolean answer(Socket connection, DataInputStream in, OutputStream out) throws IOException {
        Map<String, String> headers = new HashMap<>();
        readLine(in);
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            String[] header = line.split(": ", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1]);
        }
        perhapsReset(connection);
        String length = headers.get("content-length");
        byte[] body = length == null ? readChunks(in) : read(in, Integer.parseInt(length));
        boolean isRejected = fails();
        if (!isRejected) {
            journal.write((headers.get("id") + " " + checksum(body) + "\n").getBytes(UTF_8));
        }
        perhapsReset(connection);
        boolean isLast = Boolean.parseBoolean(headers.get("last"));
        out.write(("HTTP/1.1 " + (isRejected ? 429 : 200) + " \r\nContent-Length: " + name.length()
                        + (isLast ? "\r\nConnection: close" : "") + "\r\n\r\n")
                .getBytes(UTF_8));
        perhapsReset(connection);
        out.write(name.getBytes(UTF_8));
        return !isLast;
    }

    private static byte[] readChunks(DataInputStream in) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        int size;
        do {
            size = Integer.parseInt(readLine(in), 16);
            body.write(read(in, size));
            readLine(in);
        } while (size > 0);
        return body.toByteArray();
    }

    private static byte[] read(DataInputStream in, int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static String readLine(DataInputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (byte next = in.readByte(); next != '\n'; next = in.readByte()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
