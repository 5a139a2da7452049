// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.lab.fuzz;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Fuzzes the UDP and TCP DNS ports of an in-process node. Checks that valid queries are still answered, that no
 * response exceeds the size limit, and that every reply is a DNS response.
 *
 * <p>Options: {@code --datagrams N --seed S}. Exits with 1 if a check fails.
 */
public final class DnsFuzz {

    private static final int CHECK_EVERY = 200;
    private static final int TIMEOUT_MILLIS = 1_000;

    /** A flood also drops valid datagrams, so queries are retried, as resolvers do. */
    private static final int ATTEMPTS_MAX = 5;

    private static final int DATAGRAM_BYTES_MAX = 65_535;
    private static final int EDNS_BYTES = 1_232;

    private static final int TYPE_A = 1;
    private static final int TYPE_SRV = 33;
    private static final List<Integer> TYPES = List.of(1, 2, 6, 16, 28, 33, 41, 251, 252, 255, 0, 65_535);

    private final InetSocketAddress server;
    private final SplittableRandom random;
    private final List<String> findings = new ArrayList<>();
    private final Map<Integer, Long> codes = new HashMap<>();
    private long checks;
    private long attempts;
    private int nextId;

    private DnsFuzz(InetSocketAddress server, long seed) {
        this.server = server;
        this.random = new SplittableRandom(seed);
    }

    public static void main(String[] args) throws Exception {
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i + 1 < args.length; i += 2) {
            options.put(args[i], args[i + 1]);
        }
        int datagrams = Integer.parseInt(options.getOrDefault("--datagrams", "10000"));
        long seed = Long.parseLong(options.getOrDefault("--seed", "1"));
        Path folder = Files.createTempDirectory("tagbahn-dns-fuzz");
        NodeConfig config = NodeConfig.parse(Map.of(
                "node.listen",
                "127.0.0.1:0",
                "node.data-dir",
                folder.toString(),
                "http.listen",
                "off",
                "dns.listen",
                "127.0.0.1:0",
                "dns.idle-timeout",
                "1s"));
        try (Node node = Node.start(config);
                RegistryClient registry =
                        RegistryClient.connect(node.advertised().toString())) {
            registry.register("books", "10.0.0.1:8080", "urn:fuzz");
            for (int i = 0; i < 60; i++) {
                registry.register("many", "10.0.1." + i + ":8080", "urn:fuzz");
            }
            DnsFuzz fuzz = new DnsFuzz(node.dnsAddress().orElseThrow(), seed);
            fuzz.run(datagrams);
            System.out.printf(
                    "seed %d: %d datagrams and as many TCP messages, %d checks in %d "
                            + "attempts, responses by code %s, heap %d MiB%n",
                    seed,
                    datagrams,
                    fuzz.checks,
                    fuzz.attempts,
                    fuzz.codes,
                    (Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory()) >> 20);
            fuzz.findings.forEach(finding -> System.out.println("problem: " + finding));
            System.out.println(fuzz.findings.isEmpty() ? "no problems found" : fuzz.findings.size() + " findings");
            System.exit(fuzz.findings.isEmpty() ? 0 : 1);
        }
    }

    private void run(int datagrams) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            Socket stream = connected();
            check(socket);
            for (int i = 1; i <= datagrams && findings.size() < 20; i++) {
                send(socket, hostile());
                stream = stream(stream, hostile());
                if (i % CHECK_EVERY == 0) {
                    check(socket);
                }
            }
            stream.close();
            check(socket);
            checkConnection();
        }
    }

    private void send(DatagramSocket socket, byte[] bytes) throws IOException {
        socket.send(new DatagramPacket(bytes, bytes.length, server));
    }

    private Socket connected() throws IOException {
        Socket socket = new Socket(server.getAddress(), server.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Sends a TCP message, sometimes with a wrong length prefix. Reconnects if the server closes the connection. */
    private Socket stream(Socket stream, byte[] bytes) throws IOException {
        int length = random.nextInt(8) == 0 ? random.nextInt(65_536) : bytes.length;
        try {
            stream.getOutputStream()
                    .write(ByteBuffer.allocate(2 + bytes.length)
                            .putShort((short) length)
                            .put(bytes)
                            .array());
            if (random.nextInt(16) != 0) {
                return stream;
            }
        } catch (IOException e) {
            // The server is allowed to close the connection.
            stream.close();
            return connected();
        }
        stream.close();
        return connected();
    }

    // ------------------------------------------------------------ input

    private byte[] hostile() {
        byte[] good = query(
                random.nextBoolean() ? "books.service.tagbahn" : "_x._tcp.many.service.tagbahn",
                TYPES.get(random.nextInt(TYPES.size())),
                random.nextBoolean() ? random.nextInt(65_536) : 0);
        return switch (random.nextInt(6)) {
            case 0 -> bytes(random.nextInt(1_500));
            case 1 -> Arrays.copyOf(good, random.nextInt(good.length));
            case 2 -> Arrays.copyOf(good, good.length + random.nextInt(500));
            case 3 -> pointers(good);
            case 4 -> counted(good);
            default -> mutated(good);
        };
    }

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private byte[] mutated(byte[] good) {
        byte[] bytes = good.clone();
        for (int i = 1 + random.nextInt(8); i > 0; i--) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        return bytes;
    }

    /** Inserts a random compression pointer, which may loop, point forward or point past the end. */
    private byte[] pointers(byte[] good) {
        byte[] bytes = good.clone();
        int at = 12 + random.nextInt(bytes.length - 13);
        bytes[at] = (byte) (0xC0 | random.nextInt(64));
        bytes[at + 1] = (byte) random.nextInt(256);
        return bytes;
    }

    /** Corrupts a section count. */
    private byte[] counted(byte[] good) {
        byte[] bytes = good.clone();
        ByteBuffer.wrap(bytes).putShort(4 + 2 * random.nextInt(4), (short) random.nextInt(65_536));
        return bytes;
    }

    private static byte[] query(String name, int type, int ednsBytes) {
        ByteBuffer query = ByteBuffer.allocate(512)
                .putShort((short) 0)
                .putShort((short) 0x0100)
                .putShort((short) 1)
                .putInt(0)
                .putShort((short) (ednsBytes > 0 ? 1 : 0));
        for (String label : name.split("\\.", -1)) {
            query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
        }
        query.put((byte) 0).putShort((short) type).putShort((short) 1);
        if (ednsBytes > 0) {
            query.put((byte) 0)
                    .putShort((short) 41)
                    .putShort((short) ednsBytes)
                    .putInt(0)
                    .putShort((short) 0);
        }
        return Arrays.copyOf(query.array(), query.position());
    }

    // ------------------------------------------------------------ checks

    private byte[] numbered(byte[] query) {
        nextId = (nextId + 1) & 0xFFFF;
        ByteBuffer.wrap(query).putShort(0, (short) nextId);
        return query;
    }

    private void check(DatagramSocket socket) throws IOException {
        checks++;
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            attempts++;
            if (isAnswered(socket)) {
                return;
            }
        }
        findings.add("a valid query got no response");
    }

    private boolean isAnswered(DatagramSocket socket) throws IOException {
        byte[] good = numbered(query("bOOks.service.tagbahn", TYPE_A, EDNS_BYTES));
        send(socket, good);
        while (true) {
            DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_BYTES_MAX], DATAGRAM_BYTES_MAX);
            try {
                socket.receive(packet);
            } catch (SocketTimeoutException e) {
                return false;
            }
            ByteBuffer answer = ByteBuffer.wrap(packet.getData(), 0, packet.getLength());
            checkAny(answer);
            if (answer.getShort(0) == (short) nextId && answer.getShort(6) == 1 && isAnswer(answer, good)) {
                return true;
            }
        }
    }

    /** Checks the invariants of every response. */
    private void checkAny(ByteBuffer answer) {
        if (answer.remaining() > EDNS_BYTES) {
            findings.add("oversized response: " + answer.remaining() + " bytes");
        }
        if (answer.remaining() < 12 || answer.get(2) >= 0) {
            findings.add("received a datagram that is not a DNS response");
            return;
        }
        codes.merge(answer.get(3) & 0xF, 1L, Long::sum);
    }

    private static boolean isAnswer(ByteBuffer answer, byte[] query) {
        int question = 12 + "books.service.tagbahn".length() + 2 + 4;
        byte[] address = {10, 0, 0, 1};
        byte[] returned = new byte[4];
        if (answer.remaining() < question + 16) {
            return false;
        }
        answer.get(question + 12, returned);
        byte[] asked = new byte[question - 12];
        answer.get(12, asked);
        return Arrays.equals(returned, address) && Arrays.equals(asked, Arrays.copyOfRange(query, 12, question));
    }

    private void checkConnection() throws IOException {
        byte[] good = numbered(query("many.service.tagbahn", TYPE_SRV, 0));
        try (Socket socket = connected()) {
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(2 + good.length)
                            .putShort((short) good.length)
                            .put(good)
                            .array());
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] answer = new byte[in.readUnsignedShort()];
            in.readFully(answer);
            if (ByteBuffer.wrap(answer).getShort(6) != 60) {
                findings.add(
                        "a valid TCP query returned " + ByteBuffer.wrap(answer).getShort(6) + " records, expected 60");
            }
        }
    }
}
