// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import io.tagbahn.model.HostPort;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.thrift.TConfiguration;
import org.apache.thrift.transport.TEndpointTransport;
import org.apache.thrift.transport.TTransportException;
import org.jspecify.annotations.Nullable;

/**
 * A buffered transport over a blocking channel. Unlike with libthrift's {@code TSocket}, an interrupt ends a platform thread's wait, a
 * connection can be tested without blocking, and the size limit holds for a whole response. Only {@link #close} is thread-safe.
 */
final class SocketTransport extends TEndpointTransport {

    private static final int BUFFER_BYTES = 8_192;

    private final SocketChannel channel;
    private final ByteBuffer input = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
    private final ByteBuffer output = ByteBuffer.allocate(BUFFER_BYTES);
    private final ByteBuffer probe = ByteBuffer.allocate(1);
    private Socket socket;
    private InputStream in = InputStream.nullInputStream();
    private OutputStream out = OutputStream.nullOutputStream();
    private boolean hasFailed;
    /** Apart from libthrift's own count, against which older versions would check a frame's contents a second time. */
    private long responseBytes;

    SocketTransport() throws IOException, TTransportException {
        super(new TConfiguration());
        channel = SocketChannel.open();
        socket = channel.socket();
    }

    void connect(HostPort address, int timeoutMillis, @Nullable SSLSocketFactory tls) throws IOException {
        socket.setTcpNoDelay(true);
        socket.connect(address.socketAddress(), timeoutMillis);
        if (tls != null) {
            SSLSocket secure =
                    (SSLSocket) tls.createSocket(socket, address.host().toString(), address.port(), true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
            secure.startHandshake();
            socket = secure;
        }
        in = socket.getInputStream();
        out = socket.getOutputStream();
    }

    /** Returns whether the host has neither closed this idle connection nor sent anything on it. */
    boolean isQuiet() {
        try {
            if (input.hasRemaining() || (socket instanceof SSLSocket && !readsOnlyTlsMessages())) {
                return false;
            }
            channel.configureBlocking(false);
            int count = channel.read(probe);
            channel.configureBlocking(true);
            return count == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /** Session tickets follow the handshake, so they are still unread after a oneway request. */
    private boolean readsOnlyTlsMessages() throws IOException {
        if (channel.socket().getInputStream().available() == 0) {
            return true;
        }
        socket.setSoTimeout(1);
        try {
            var _ = in.read();
            return false;
        } catch (SocketTimeoutException _) {
            socket.setSoTimeout(0);
            return true;
        }
    }

    boolean hasFailed() {
        return hasFailed;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws TTransportException {
        int count;
        if (!input.hasRemaining() && length >= BUFFER_BYTES) {
            count = receive(bytes, offset, length);
        } else {
            if (!input.hasRemaining()) {
                int received = receive(input.array(), 0, BUFFER_BYTES);
                input.position(0).limit(received);
            }
            count = Math.min(length, input.remaining());
            input.get(bytes, offset, count);
        }
        responseBytes += count;
        if (responseBytes > getMaxMessageSize()) {
            throw failed(new IOException("the response has more than " + getMaxMessageSize() + " bytes"));
        }
        return count;
    }

    private int receive(byte[] bytes, int offset, int length) throws TTransportException {
        try {
            int count = in.read(bytes, offset, length);
            if (count < 0) {
                throw new EOFException("the host has closed the connection");
            }
            return count;
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws TTransportException {
        if (length > output.remaining()) {
            flush();
        }
        if (length > BUFFER_BYTES) {
            send(bytes, offset, length);
        } else {
            output.put(bytes, offset, length);
        }
    }

    @Override
    public void flush() throws TTransportException {
        resetConsumedMessageSize(-1);
        responseBytes = 0;
        if (output.position() > 0) {
            send(output.array(), 0, output.position());
            output.clear();
        }
    }

    private void send(byte[] bytes, int offset, int length) throws TTransportException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private TTransportException failed(IOException cause) {
        hasFailed = true;
        close();
        return new TTransportException(cause.getMessage(), cause);
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void open() {}

    /** Ends any wait of another thread. It sends no TLS alert, because that could block. */
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException _) {
            // The channel is closed all the same.
        }
    }
}
