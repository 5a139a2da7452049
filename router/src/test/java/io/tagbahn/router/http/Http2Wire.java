// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static io.netty.handler.codec.http2.Http2FrameTypes.DATA;
import static io.netty.handler.codec.http2.Http2FrameTypes.GO_AWAY;
import static io.netty.handler.codec.http2.Http2FrameTypes.HEADERS;
import static io.netty.handler.codec.http2.Http2FrameTypes.RST_STREAM;
import static io.netty.handler.codec.http2.Http2FrameTypes.SETTINGS;
import static io.netty.handler.codec.http2.Http2FrameTypes.WINDOW_UPDATE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.DefaultHttp2HeadersEncoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/** HTTP/2 frames on a blocking socket, with control over resets and GOAWAY. */
final class Http2Wire implements Wire {

    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int PRIORITY = 0x20;
    private static final int FRAME_BYTES = 5_000;
    private static final int DEFAULT_WINDOW_BYTES = 65_535;
    private static final int OWN_WINDOW_BYTES = 1 << 30;

    private final Socket socket;
    private final DataInputStream in;
    private final DefaultHttp2HeadersEncoder encoder = new DefaultHttp2HeadersEncoder();
    private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(true, 1 << 20);
    private final Queue<Frame> unread = new ArrayDeque<>();
    private int stream = -1;
    private int initialWindowBytes = DEFAULT_WINDOW_BYTES;
    /** Window updates minus data, for the current stream. Both peers make the connection's window too large to matter. */
    private long creditBytes;

    private boolean ended;

    private record Frame(int type, int flags, int stream, ByteBuffer payload) {}

    /** The peer has reset the stream, or ended the connection with an error. */
    static final class Reset extends IOException {
        Reset(String frame, int code) {
            super(frame + " " + code);
        }
    }

    Http2Wire(Socket socket, boolean client) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        if (client) {
            socket.getOutputStream().write(PREFACE.getBytes(ISO_8859_1));
        } else {
            in.readFully(new byte[PREFACE.length()]);
        }
        setWindow(OWN_WINDOW_BYTES);
        writeFrame(WINDOW_UPDATE, 0, 0, integers(OWN_WINDOW_BYTES));
    }

    /** Sets how much the peer may send on each stream. */
    void setWindow(int bytes) throws IOException {
        writeFrame(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6).putShort((short) 4).putInt(bytes).array());
    }

    int stream() {
        return stream;
    }

    void reset(int code) throws IOException {
        writeFrame(RST_STREAM, 0, stream, integers(code));
    }

    void goAway(int lastStream) throws IOException {
        writeFrame(GO_AWAY, 0, 0, integers(lastStream, 0));
    }

    @Override
    public Message readHead() throws IOException {
        Frame frame = next();
        while (frame.type() != HEADERS) {
            frame = next();
        }
        ended = (frame.flags() & END_STREAM) != 0;
        Http2Headers headers = decode(frame);
        if (headers.status() != null) {
            return new Message(headers.status().toString(), fields(headers), "", List.of());
        }
        stream = frame.stream();
        creditBytes = 0;
        return new Message(headers.method() + " " + headers.path(), fields(headers), "", List.of())
                .with("host: " + headers.authority());
    }

    @Override
    public Message readBody(Message head) throws IOException {
        StringBuilder body = new StringBuilder();
        List<String> trailers = List.of();
        while (!ended && !head.isInterim()) {
            Frame frame = next();
            ended = (frame.flags() & END_STREAM) != 0;
            if (frame.type() == HEADERS) {
                trailers = fields(decode(frame));
            } else {
                body.append(ISO_8859_1.decode(frame.payload()));
            }
        }
        return head.streamed(body.toString(), trailers);
    }

    private Http2Headers decode(Frame frame) throws IOException {
        try {
            int priorityBytes = (frame.flags() & PRIORITY) == 0 ? 0 : 5;
            return decoder.decodeHeaders(
                    frame.stream(), Unpooled.wrappedBuffer(frame.payload()).skipBytes(priorityBytes));
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
    }

    private static List<String> fields(Http2Headers headers) {
        List<String> fields = new ArrayList<>();
        headers.forEach(field -> fields.add(field.getKey() + ": " + field.getValue()));
        fields.removeIf(field -> field.startsWith(":"));
        return fields;
    }

    /** Returns the next HEADERS or DATA frame. */
    private Frame next() throws IOException {
        while (unread.isEmpty()) {
            readFrame();
        }
        return unread.remove();
    }

    private void readFrame() throws IOException {
        int lengthAndType = in.readInt();
        Frame frame = new Frame(
                lengthAndType & 0xff, in.readByte(), in.readInt(), ByteBuffer.wrap(in.readNBytes(lengthAndType >>> 8)));
        ByteBuffer payload = frame.payload();
        if (frame.type() == HEADERS || frame.type() == DATA) {
            unread.add(frame);
        } else if (frame.type() == RST_STREAM && frame.stream() == stream) {
            throw new Reset("RST_STREAM", payload.getInt());
        } else if (frame.type() == GO_AWAY && payload.getInt(4) != 0) {
            throw new Reset("GOAWAY", payload.getInt(4));
        } else if (frame.type() == WINDOW_UPDATE && frame.stream() == stream) {
            creditBytes += payload.getInt();
        } else if (frame.type() == SETTINGS && frame.flags() != ACK) {
            for (int at = 0; at < payload.limit(); at += 6) {
                initialWindowBytes = payload.getShort(at) == 4 ? payload.getInt(at + 2) : initialWindowBytes;
            }
            writeFrame(SETTINGS, ACK, 0, new byte[0]);
        }
    }

    @Override
    public void writeHead(Message message) throws IOException {
        Http2Headers headers = new DefaultHttp2Headers();
        String[] start = message.start().split(" ", 2);
        if (message.isResponse()) {
            headers.status(start[0]);
        } else {
            stream += 2;
            creditBytes = 0;
            headers.method(start[0])
                    .path(start[1])
                    .scheme("http")
                    .authority(message.header("host").orElseThrow());
        }
        writeFields(headers, message.headers(), message.isEmpty() && !message.isInterim());
    }

    @Override
    public void writeBody(Message message) throws IOException {
        String body = message.body();
        for (int from = 0; from < body.length(); from += FRAME_BYTES) {
            int to = Math.min(body.length(), from + FRAME_BYTES);
            creditBytes -= to - from;
            while (initialWindowBytes + creditBytes < 0) {
                readFrame();
            }
            boolean last = to == body.length() && message.trailers().isEmpty();
            writeFrame(
                    DATA,
                    last ? END_STREAM : 0,
                    stream,
                    body.substring(from, to).getBytes(ISO_8859_1));
        }
        if (!message.trailers().isEmpty()) {
            writeFields(new DefaultHttp2Headers(), message.trailers(), true);
        }
    }

    private void writeFields(Http2Headers headers, List<String> fields, boolean last) throws IOException {
        fields.forEach(field -> headers.add(Message.name(field), Message.value(field)));
        headers.remove("host");
        ByteBuf block = Unpooled.buffer();
        try {
            encoder.encodeHeaders(stream, headers, block);
        } catch (Http2Exception e) {
            throw new IOException(e);
        }
        writeFrame(HEADERS, END_HEADERS | (last ? END_STREAM : 0), stream, ByteBufUtil.getBytes(block));
    }

    private void writeFrame(int type, int flags, int id, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(id).put(payload);
        socket.getOutputStream().write(frame.array());
    }

    private static byte[] integers(int... values) {
        ByteBuffer bytes = ByteBuffer.allocate(4 * values.length);
        bytes.asIntBuffer().put(values);
        return bytes.array();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
