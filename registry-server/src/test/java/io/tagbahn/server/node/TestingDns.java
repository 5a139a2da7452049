// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.TextParseException;
import org.xbill.DNS.Type;

/**
 * A DNS client that uses an independent library for encoding. Like a resolver, it retries temporary failures, which a
 * node returns until it has loaded its names.
 */
final class TestingDns implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 20_000;
    private static final int DATAGRAM_BYTES_MAX = 65_535;
    private static final Duration ASK_AGAIN = Duration.ofMillis(50);

    private final InetSocketAddress server;
    private final DatagramSocket datagrams;
    private final AtomicInteger ids = new AtomicInteger(1);

    TestingDns(InetSocketAddress server) {
        this.server = server;
        try {
            this.datagrams = new DatagramSocket();
            datagrams.setSoTimeout(TIMEOUT_MILLIS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A response, both parsed and raw. */
    record Answer(Message message, ByteBuffer bytes) {

        int code() {
            return message.getRcode();
        }

        List<Record> answers() {
            return message.getSection(Section.ANSWER);
        }

        List<Record> authority() {
            return message.getSection(Section.AUTHORITY);
        }

        /** The additional records, without the OPT record. */
        List<Record> additional() {
            return message.getSection(Section.ADDITIONAL).stream()
                    .filter(record -> record.getType() != Type.OPT)
                    .toList();
        }

        /** Returns whether the node was overloaded or not ready. */
        boolean isForLater() {
            return code() == Rcode.SERVFAIL;
        }

        /** Returns whether this responds to the given query, and not to an earlier one. */
        boolean isTo(Message query) {
            Record question = message.getQuestion();
            return message.getHeader().getID() == query.getHeader().getID()
                    && (question == null || question.equals(query.getQuestion()));
        }

        boolean isTruncated() {
            return message.getHeader().getFlag(org.xbill.DNS.Flags.TC);
        }

        int length() {
            return bytes.remaining();
        }
    }

    Message query(String name, int type) {
        try {
            Message query = Message.newQuery(Record.newRecord(new Name(name), type, DClass.IN));
            query.getHeader().setID(ids.getAndIncrement() & 0xFFFF);
            return query;
        } catch (TextParseException e) {
            throw new AssertionError(e);
        }
    }

    Message query(String name, int type, int udpBytes) {
        Message query = query(name, type);
        query.addRecord(new OPTRecord(udpBytes, 0, 0), Section.ADDITIONAL);
        return query;
    }

    Answer udp(String name, int type) {
        return udp(query(name, type));
    }

    Answer udp(Message query) {
        return answered(() -> udpOnce(query));
    }

    /** Returns the first response, even if it is a temporary failure. */
    Answer udpOnce(Message query) {
        send(query.toWire());
        Optional<Answer> answer = receive();
        while (answer.isPresent() && !answer.get().isTo(query)) {
            answer = receive();
        }
        return answer.orElseThrow(() -> new AssertionError("no answer to " + query));
    }

    private static Answer answered(Supplier<Answer> asking) {
        long beganNanos = System.nanoTime();
        Answer answer = asking.get();
        while (answer.isForLater()
                && System.nanoTime() - beganNanos
                        < Duration.ofMillis(TIMEOUT_MILLIS).toNanos()) {
            LockSupport.parkNanos(ASK_AGAIN.toNanos());
            answer = asking.get();
        }
        return answer;
    }

    void send(byte[] bytes) {
        try {
            datagrams.send(new DatagramPacket(bytes, bytes.length, server));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The next datagram, or empty if none arrives. */
    Optional<Answer> receive() {
        DatagramPacket packet = new DatagramPacket(new byte[DATAGRAM_BYTES_MAX], DATAGRAM_BYTES_MAX);
        try {
            datagrams.receive(packet);
            return Optional.of(read(Arrays.copyOf(packet.getData(), packet.getLength())));
        } catch (SocketTimeoutException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Answer read(byte[] bytes) throws IOException {
        return new Answer(new Message(bytes), ByteBuffer.wrap(bytes));
    }

    Answer tcp(String name, int type) {
        return tcp(query(name, type));
    }

    Answer tcp(Message query) {
        return answered(() -> tcpOnce(query));
    }

    Answer tcpOnce(Message query) {
        try (Socket socket = connect()) {
            socket.getOutputStream().write(framed(query.toWire()));
            return read(new DataInputStream(socket.getInputStream()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Socket connect() throws IOException {
        Socket socket = new Socket(server.getAddress(), server.getPort());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    static byte[] framed(byte[] message) {
        return ByteBuffer.allocate(2 + message.length)
                .putShort((short) message.length)
                .put(message)
                .array();
    }

    static Answer read(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readUnsignedShort()];
        in.readFully(bytes);
        return read(bytes);
    }

    @Override
    public void close() {
        datagrams.close();
    }
}
