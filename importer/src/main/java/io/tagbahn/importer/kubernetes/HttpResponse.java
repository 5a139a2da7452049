// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Optional;

/** An HTTP/1.1 response, as a stream of its body. A body that is cut short fails, so it never passes for a complete one. */
final class HttpResponse extends InputStream {

    private static final int HEADER_BYTES_MAX = 64 << 10;
    private static final int READ_BYTES_MAX = 16 << 10;

    private final InputStream in;
    private final byte[] received = new byte[READ_BYTES_MAX];
    private final EmbeddedChannel decoder =
            new EmbeddedChannel(new HttpResponseDecoder(new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES_MAX)));
    private final int status;
    private final Optional<Duration> retryAfter;
    private ByteBuf content = Unpooled.EMPTY_BUFFER;
    private boolean isLastContent;

    /** Reads the head. */
    HttpResponse(InputStream in) throws IOException {
        this.in = in;
        // Untracked heap buffers need no release, so a response can be abandoned at any point.
        decoder.config().setAllocator(new UnpooledByteBufAllocator(false, true));
        var head = (io.netty.handler.codec.http.HttpResponse) next();
        status = head.status().code();
        retryAfter = Optional.ofNullable(head.headers().get("Retry-After"))
                .filter(seconds -> seconds.matches("\\d{1,9}"))
                .map(seconds -> Duration.ofSeconds(Long.parseLong(seconds)));
    }

    int status() {
        return status;
    }

    /** Returns the header {@code Retry-After}, if it is a number of seconds. */
    Optional<Duration> retryAfter() {
        return retryAfter;
    }

    /** Blocks until the next part of the response has been decoded. */
    private HttpObject next() throws IOException {
        while (decoder.inboundMessages().isEmpty()) {
            if (!decoder.isOpen()) {
                throw closed();
            }
            int count = in.read(received);
            if (count < 0) {
                decoder.finish();
            } else {
                decoder.writeInbound(Unpooled.copiedBuffer(received, 0, count));
            }
        }
        HttpObject part = decoder.readInbound();
        Throwable failure = part.decoderResult().cause();
        if (failure instanceof PrematureChannelClosureException) {
            throw closed();
        }
        if (failure != null) {
            throw new ProtocolException("the response is not HTTP");
        }
        return part;
    }

    /** Returns the bytes up to the next line feed, or empty at the end of the stream. */
    static Optional<byte[]> line(InputStream in, int bytesMax) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                return line.size() == 0 ? Optional.empty() : Optional.of(line.toByteArray());
            }
            if (line.size() == bytesMax) {
                throw new ProtocolException("a line of the response is longer than " + bytesMax + " bytes");
            }
            line.write(next);
        }
        return Optional.of(line.toByteArray());
    }

    private static EOFException closed() {
        return new EOFException("the connection was closed before the response was complete");
    }

    /** Returns false at the end of the body. */
    private boolean awaitContent() throws IOException {
        while (!content.isReadable() && !isLastContent) {
            HttpContent part = (HttpContent) next();
            content = part.content();
            isLastContent = part instanceof LastHttpContent;
        }
        return content.isReadable();
    }

    @Override
    public int read() throws IOException {
        return awaitContent() ? content.readUnsignedByte() : -1;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        if (length > 0 && !awaitContent()) {
            return -1;
        }
        int count = Math.min(length, content.readableBytes());
        content.readBytes(buffer, offset, count);
        return count;
    }
}
