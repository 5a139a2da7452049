// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.model.InvalidArgument;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * One GET request on a connection of its own, so that a dead connection is never used again. The JDK's client offers neither
 * a timeout within a body, nor another name for the server's certificate, nor proxies that use TLS or SOCKS.
 */
final class HttpGet implements AutoCloseable {

    private final ApiServerConfig config;
    private final Duration patience;
    private volatile Socket socket = new Socket(Proxy.NO_PROXY);

    /** @param patience how long connecting may take, and how long the server may then be silent */
    HttpGet(ApiServerConfig config, Duration patience) {
        this.config = config;
        this.patience = patience;
    }

    /** @param target the path and query below the server's URL */
    HttpResponse send(String target, List<Map.Entry<String, String>> headers, SSLSocketFactory tls) throws IOException {
        URI server = config.server();
        boolean secure = server.getScheme().equals("https");
        Optional<URI> proxy = config.proxy().filter(url -> !url.getScheme().equals("socks5"));
        connect(proxy.orElse(server));
        Socket channel = socket;
        List<Map.Entry<String, String>> all = new ArrayList<>(headers);
        all.addAll(List.of(Map.entry("Host", Urls.authority(server)), Map.entry("Connection", "close")));
        String uri = URI.create(config.base()).getRawPath() + target;
        if (proxy.isPresent()) {
            if (proxy.get().getScheme().equals("https")) {
                channel = handshake(channel, Urls.host(proxy.get()), tls);
            }
            if (secure) {
                tunnel(channel, proxy.get());
            } else {
                uri = config.base() + target;
                proxyAuthorization(proxy.get()).ifPresent(all::add);
            }
        }
        if (secure) {
            channel = handshake(channel, config.serverName().orElse(Urls.host(server)), tls);
        }
        write(channel, "GET " + uri, all);
        return new HttpResponse(channel.getInputStream());
    }

    /** Tries each address of the host. A SOCKS proxy resolves the host itself. */
    private void connect(URI peer) throws IOException {
        int millis = (int) patience.toMillis();
        Optional<URI> socks = config.proxy().filter(url -> url.getScheme().equals("socks5"));
        if (socks.isPresent()) {
            socket = new Socket(
                    new Proxy(Proxy.Type.SOCKS, new InetSocketAddress(Urls.host(socks.get()), Urls.port(socks.get()))));
            socket.connect(InetSocketAddress.createUnresolved(Urls.host(peer), Urls.port(peer)), millis);
        } else {
            InetAddress[] addresses = InetAddress.getAllByName(Urls.host(peer));
            for (int i = 0; !socket.isConnected(); i++) {
                try {
                    socket = new Socket(Proxy.NO_PROXY);
                    socket.connect(
                            new InetSocketAddress(addresses[i], Urls.port(peer)),
                            Math.max(1, millis / addresses.length));
                } catch (IOException e) {
                    socket.close();
                    if (i == addresses.length - 1) {
                        throw e;
                    }
                }
            }
        }
        socket.setTcpNoDelay(true);
        allowSilence(patience);
    }

    private void tunnel(Socket channel, URI proxy) throws IOException {
        String address = Urls.address(config.server());
        List<Map.Entry<String, String>> headers = new ArrayList<>(List.of(Map.entry("Host", address)));
        proxyAuthorization(proxy).ifPresent(headers::add);
        write(channel, "CONNECT " + address, headers);
        int status = new HttpResponse(channel.getInputStream()).status();
        if (status != 200) {
            throw new SocketException("the proxy refused the tunnel with status " + status);
        }
    }

    static Optional<Map.Entry<String, String>> proxyAuthorization(URI proxy) {
        return Urls.userInfo(proxy)
                .map(user -> (user.contains(":") ? user : user + ":").getBytes(StandardCharsets.UTF_8))
                .map(secret -> Map.entry(
                        "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(secret)));
    }

    private Socket handshake(Socket plain, String name, SSLSocketFactory tls) throws IOException {
        SSLSocket secure = (SSLSocket) tls.createSocket(plain, name, plain.getPort(), true);
        ServerNames.handshake(secure, name, !config.insecure());
        return secure;
    }

    private static void write(Socket channel, String request, List<Map.Entry<String, String>> headers)
            throws IOException {
        StringBuilder head = new StringBuilder(request + " HTTP/1.1\r\n");
        for (Map.Entry<String, String> header : headers) {
            if (header.getValue().chars().anyMatch(Character::isISOControl)) {
                throw new InvalidArgument(
                        "--kubeconfig", "the value for the header " + header.getKey() + " has a control character");
            }
            head.append(header.getKey()).append(": ").append(header.getValue()).append("\r\n");
        }
        channel.getOutputStream().write((head + "\r\n").getBytes(StandardCharsets.UTF_8));
        channel.getOutputStream().flush();
    }

    /** Sets how long each read may wait. */
    void allowSilence(Duration silence) throws SocketException {
        socket.setSoTimeout((int) silence.toMillis());
    }

    /** Also ends a read on another thread. */
    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // Nothing more is read from it.
        }
    }
}
