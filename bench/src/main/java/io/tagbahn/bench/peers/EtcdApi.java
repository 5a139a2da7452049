// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Wrk;
import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.bench.process.Ports;
import io.tagbahn.client.Watch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** etcd's JSON gateway with one key per instance, and how its members are started. */
final class EtcdApi implements RegistryApi {

    static final String GUARANTEES = "default settings, through its JSON gateway, which is slower than its gRPC API. A "
            + "registration is a put without a lease, acknowledged after a majority has fsynced it. Lookups are "
            + "serializable range reads, which may be stale.";

    static Registry start(ChildProcesses children, int nodes) throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(nodes);
        String members =
                ports.stream().map(port -> "etcd-" + port + "=" + url(port + 1)).collect(Collectors.joining(","));
        List<ChildProcess> processes = new ArrayList<>();
        for (int port : ports) {
            String id = "etcd-" + port;
            processes.add(children.start(
                    id,
                    List.of(
                            Program.ETCD.executable(),
                            "--name=" + id,
                            "--data-dir=" + children.path(id),
                            "--listen-client-urls=" + url(port),
                            "--advertise-client-urls=" + url(port),
                            "--listen-peer-urls=" + url(port + 1),
                            "--initial-advertise-peer-urls=" + url(port + 1),
                            "--initial-cluster=" + members,
                            "--logger=zap",
                            "--log-level=error")));
        }
        return new Registry("etcd", Contender.Role.PEER, new EtcdApi(), processes, ports, List.of())
                .await(children, HttpConnection.Request.get("/health"), body -> body.contains("\"true\""));
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The keys of a service are those that start with its name and a dash; a dot is the next character. */
    private static String range(String service) {
        return "\"key\":\"%s\",\"range_end\":\"%s\"".formatted(base64(service + "-"), base64(service + "."));
    }

    private static HttpConnection.Request put(String encodedKey, int slot) {
        String value = "{\"host\":\"%s\",\"port\":%d}".formatted(RegistryApi.host(slot), Catalog.FIRST_PORT + slot);
        return new HttpConnection.Request(
                "POST", "/v3/kv/put", "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(encodedKey, base64(value)));
    }

    /** The key is the id, which starts with the service's name and a dash. */
    @Override
    public HttpConnection.Request register(String service, String id, int slot) {
        return put(base64(id), slot);
    }

    /** One transaction puts the instance's key, and for each tag an index key whose value is the id. */
    @Override
    public HttpConnection.Request registerWithTags(String service, String id, int slot, List<String> tags) {
        List<String> puts = new ArrayList<>(List.of(register(service, id, slot).body()));
        tags.forEach(
                tag -> puts.add("{\"key\":\"%s\",\"value\":\"%s\"}".formatted(base64(tag + "-" + id), base64(id))));
        return new HttpConnection.Request(
                "POST",
                "/v3/kv/txn",
                puts.stream()
                        .map(put -> "{\"requestPut\":" + put + "}")
                        .collect(Collectors.joining(",", "{\"success\":[", "]}")));
    }

    @Override
    public HttpConnection.Request lookupByTag(String service, String tag) {
        return lookup(tag);
    }

    @Override
    public HttpConnection.Request deregister(String id) {
        return new HttpConnection.Request("POST", "/v3/kv/deleterange", "{\"key\":\"%s\"}".formatted(base64(id)));
    }

    @Override
    public List<String> registered() {
        return List.of("\"revision\":");
    }

    /** Any 24 letters and digits are valid Base64, which saves encoding the keys in Lua. */
    @Override
    public String registrationScript() {
        HttpConnection.Request template = put("%s", 0);
        return """
                local function next_request(n)
                  local key = (prefix:gsub("-", "x") .. "x" .. n .. string.rep("x", 24)):sub(1, 24)
                  return wrk.format("POST", %s, nil, string.format(%s, key))
                end
                """.formatted(Wrk.literal(template.path()), Wrk.literal(template.body()));
    }

    @Override
    public HttpConnection.Request lookup(String service) {
        return new HttpConnection.Request("POST", "/v3/kv/range", "{" + range(service) + ",\"serializable\":true}");
    }

    @Override
    public List<String> found() {
        return List.of("\"count\":\"" + Catalog.INSTANCES + "\"");
    }

    @Override
    public Optional<String> dnsDomain() {
        return Optional.empty();
    }

    private static HttpConnection.Request watchRequest(String service) {
        return new HttpConnection.Request("POST", "/v3/watch", "{\"create_request\":{" + range(service) + "}}");
    }

    @Override
    public Feed feed(int port, String service) {
        return Feed.stream(watchRequest(service));
    }

    @Override
    public String inEvents(String id) {
        return base64(id);
    }

    @Override
    public Watch watch(HttpConnection connection, String service) throws IOException {
        connection.send(watchRequest(service));
        connection.receiveHead().require(List.of());
        awaitEvent(connection, "\"created\":true");
        return id -> awaitEvent(connection, base64(id));
    }

    private static void awaitEvent(HttpConnection connection, String text) throws IOException {
        String event = connection.receiveChunk();
        if (!event.contains(text)) {
            throw new IOException("expected a watch event with " + text + ", got " + event.strip());
        }
    }
}
