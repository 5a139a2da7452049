// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.HttpConnection.Request;
import io.tagbahn.server.node.Node;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** The requests that the {@link TrainingRun} sends over HTTP and DNS. Each list can be sent repeatedly. */
final class ApiTraining {

    /** The settings with which a node serves every API. */
    static final Map<String, String> SETTINGS = Map.of(
            "http.listen", "127.0.0.1:0",
            "dns.listen", "127.0.0.1:0",
            "compat.consul", "true",
            "compat.eureka", "true",
            "compat.eureka-warm-up", "0ms");

    /** Leaves two instances of the service {@code web} registered. */
    static final List<Request> HTTP = List.of(
            new Request("POST", "/v1/instances", """
                    {"id": "a", "service": "web", "host": "192.0.2.1", "port": 80, "tags": ["urn:x:a"],
                     "generation": 1}"""),
            new Request("PUT", "/v1/instances/b", """
                    {"service": "web", "host": "192.0.2.2", "port": 80, "metadata": {"a": "b"}}"""),
            new Request("PUT", "/v1/instances/a/lease?generation=1", ""),
            new Request("POST", "/v1/query", "{\"all\": [\"web\"]}"),
            Request.get("/v1/services/web/instances"),
            Request.get("/v1/services/absent/instances"),
            Request.get("/v1/lookups?tag=web"),
            Request.get("/v1/matches?concept=urn:x:a"),
            Request.get("/v1/watch?tag=web"),
            Request.get("/health/ready"));

    static final List<Request> CONSUL = List.of(
            new Request("PUT", "/v1/agent/service/register", """
                    {"ID": "cart-1", "Name": "cart", "Address": "192.0.2.4", "Port": 80, "Tags": ["a"],
                     "Meta": {"a": "b"}, "Check": {"TTL": "30s"}}"""),
            new Request("PUT", "/v1/agent/check/pass/service:cart-1", ""),
            Request.get("/v1/health/service/cart?passing"),
            Request.get("/v1/catalog/service/cart"),
            Request.get("/v1/catalog/services"),
            new Request("PUT", "/v1/agent/service/deregister/cart-1", ""));

    static final List<Request> EUREKA = List.of(
            new Request("POST", "/eureka/apps/STOCK", """
                    {"instance": {"instanceId": "stock-1", "app": "STOCK", "hostName": "192.0.2.5",
                     "ipAddr": "192.0.2.5", "port": {"$": 80, "@enabled": "true"}, "vipAddress": "stock",
                     "status": "UP", "dataCenterInfo": {"name": "MyOwn"}, "metadata": {"a": "b"}}}"""),
            new Request("PUT", "/eureka/apps/STOCK/stock-1?status=UP", ""),
            Request.get("/eureka/apps/STOCK"),
            Request.get("/eureka/apps"),
            Request.get("/eureka/apps/delta"),
            new Request("DELETE", "/eureka/apps/STOCK/stock-1", ""));

    static final List<Request> METRICS = List.of(Request.get("/metrics"));

    private static final int DNS_BYTES_MAX = 512;

    private ApiTraining() {}

    /** Accepts any status, because nodes on a busy machine shed load. */
    static void send(Node node, List<Request> requests) throws IOException {
        try (HttpConnection connection =
                new HttpConnection(node.httpAddress().orElseThrow().getPort())) {
            for (Request request : requests) {
                connection.call(request);
            }
        }
    }

    /** Looks up the service {@code web} in DNS. */
    static void resolve(Node node) throws IOException {
        byte[] name = "\3web\7service\7tagbahn\0".getBytes(StandardCharsets.US_ASCII);
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(node.dnsAddress().orElseThrow());
            socket.setSoTimeout(TrainingRun.TIMEOUT_MILLIS);
            // The types A and SRV. The header is all zero, except that it counts one question.
            for (short type : new short[] {1, 33}) {
                ByteBuffer query = ByteBuffer.allocate(DNS_BYTES_MAX).putInt(0).putShort((short) 1);
                query.put(new byte[6]).put(name).putShort(type).putShort((short) 1);
                socket.send(new DatagramPacket(query.array(), query.position()));
                socket.receive(new DatagramPacket(query.array(), DNS_BYTES_MAX));
            }
        }
    }
}
