// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.tagbahn.net.Addresses;
import io.tagbahn.router.tchannel.codec.Args;
import io.tagbahn.router.tchannel.codec.ChecksumType;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Fragment;
import io.tagbahn.router.tchannel.codec.Fragmenter;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.FrameReader;
import io.tagbahn.router.tchannel.codec.FrameWriter;
import io.tagbahn.router.tchannel.codec.Headers;
import io.tagbahn.router.tchannel.codec.MessageVerifier;
import io.tagbahn.router.tchannel.codec.Tracing;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One end of a TChannel connection on a blocking socket, for callers and instances alike. */
final class Peer implements AutoCloseable {

    static final int PATIENCE_MILLIS = 30_000;
    static final Tracing TRACING = new Tracing(11, 12, 13, (byte) 1);

    /** A whole request or response. */
    record Message(List<Frame.Part> frames) {

        Frame.CallRequest request() {
            return (Frame.CallRequest) frames.get(0);
        }

        Frame.CallResponse response() {
            return (Frame.CallResponse) frames.get(0);
        }

        byte[] body() {
            return Args.join(frames).get(2);
        }

        String text() {
            return new String(body(), StandardCharsets.UTF_8);
        }
    }

    private final Socket socket;
    private final DataInputStream in;
    private int lastId = 1;

    Peer(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(socket.getInputStream());
        socket.setSoTimeout(PATIENCE_MILLIS);
        socket.setTcpNoDelay(true);
    }

    static Peer connect(InetSocketAddress router) throws IOException {
        return new Peer(new Socket(router.getAddress(), router.getPort()));
    }

    /** Connects and completes the handshake, claiming to listen on {@code hostPort}. */
    static Peer open(InetSocketAddress router, String hostPort) throws IOException {
        Peer peer = connect(router);
        peer.send(init(false, hostPort));
        assertThat(((Frame.Init) peer.read()).headers()).containsEntry("host_port", Addresses.format(router));
        return peer;
    }

    static Frame.Init init(boolean response, String hostPort) {
        return new Frame.Init(1, response, Map.of("host_port", hostPort, "process_name", "test"));
    }

    /** Returns an unsplit request to the endpoint {@code echo}; {@code headers} alternates keys and values. */
    Frame.CallRequest request(String service, long ttlMillis, byte[] body, String... headers) {
        Map<String, String> all = new HashMap<>(Map.of("as", "raw", "cn", "test"));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], headers[i + 1]);
        }
        return new Frame.CallRequest(
                ++lastId, false, ttlMillis, TRACING, service, new Headers(all), args("echo", body));
    }

    /** Starts a call and returns its id. */
    int call(String service, String body, String... headers) throws IOException {
        return sendSplit(request(service, PATIENCE_MILLIS, bytes(body), headers));
    }

    int callHyperbahn(String scheme, String endpoint, byte[] body) throws IOException {
        Frame.CallRequest request = request("hyperbahn", PATIENCE_MILLIS, body, "as", scheme);
        return sendSplit(request.with(request.id(), args(endpoint, body)));
    }

    void respond(Message request, int code, byte[] body) throws IOException {
        Frame.CallRequest head = request.request();
        sendSplit(new Frame.CallResponse(head.id(), false, code, head.tracing(), head.headers(), args("", body)));
    }

    void refuse(Message request, ErrorCode code) throws IOException {
        send(new Frame.Failure(request.request().id(), code, TRACING, "from the instance"));
    }

    static Fragment args(String endpoint, byte[] body) {
        return new Fragment(false, ChecksumType.CRC_32C, 0, List.of(bytes(endpoint), new byte[0], body));
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    int sendSplit(Frame.Part whole) throws IOException {
        for (Frame.Part part : Fragmenter.split(whole)) {
            send(part);
        }
        return whole.id();
    }

    void send(Frame frame) throws IOException {
        send(encode(frame));
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    static byte[] encode(Frame frame) {
        ByteBuf out = Unpooled.buffer();
        FrameWriter.write(frame, out);
        return ByteBufUtil.getBytes(out);
    }

    Frame read() throws IOException {
        byte[] frame = new byte[in.readUnsignedShort()];
        in.readFully(frame, Short.BYTES, frame.length - Short.BYTES);
        return FrameReader.read(Unpooled.wrappedBuffer(frame));
    }

    /** Reads the next message and verifies its checksums. */
    Message readMessage() throws IOException {
        List<Frame.Part> frames = new ArrayList<>();
        do {
            Frame frame = read();
            if (!(frame instanceof Frame.Part part)) {
                throw new IOException("expected a message, got " + frame);
            }
            frames.add(part);
        } while (frames.get(frames.size() - 1).fragment().more());
        MessageVerifier verifier = new MessageVerifier(frames.get(0).fragment().checksumType());
        frames.forEach(frame -> verifier.verify(frame.fragment()));
        return new Message(frames);
    }

    void expectError(int id, ErrorCode code, String messagePart) throws IOException {
        assertThat(read()).isInstanceOfSatisfying(Frame.Failure.class, failure -> {
            assertThat(failure.message()).contains(messagePart);
            assertThat(failure.code()).isEqualTo(code);
            assertThat(failure.id()).isEqualTo(id);
        });
    }

    void expectFatal(String messagePart) throws IOException {
        expectError(Frame.CONNECTION_ID, ErrorCode.FATAL, messagePart);
        assertThat(readUntilClosed()).isZero();
    }

    /** Checks that the connection is open, that the router has read everything so far, and that it sent nothing. */
    void expectSilence() throws IOException {
        send(new Frame.Ping(++lastId, false));
        assertThat(read()).isEqualTo(new Frame.Ping(lastId, true));
    }

    /** Returns the number of bytes that were left. */
    long readUntilClosed() throws IOException {
        try {
            return in.transferTo(OutputStream.nullOutputStream());
        } catch (SocketException reset) {
            return 0;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
