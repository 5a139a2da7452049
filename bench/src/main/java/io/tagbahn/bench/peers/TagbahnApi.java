// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import com.google.gson.JsonParser;
import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.bench.process.Ports;
import io.tagbahn.client.Watch;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tagbahn's own HTTP API, and how its nodes are started. */
final class TagbahnApi implements RegistryApi {

    static final String GUARANTEES =
            "default settings. A registration has a lease, and is acknowledged from the memory "
                    + "of its replicas, with no fsync: a checkpoint reaches the disk within five seconds. Lookups see every "
                    + "acknowledged write or are marked degraded, except across a partition.";

    /** Starts the nodes with the build's launcher, and so with its JVM options. */
    static Registry start(ChildProcesses children, String name, Path launcher, int nodes, List<String> options)
            throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(2 * nodes);
        List<Integer> httpPorts = ports.subList(nodes, 2 * nodes);
        List<ChildProcess> processes = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            String id = name + "-" + (i + 1);
            List<String> command = new ArrayList<>(List.of(
                    launcher.toString(),
                    "serve",
                    "--data-dir=" + children.path(id),
                    "--listen=127.0.0.1:" + ports.get(i),
                    "--set=http.listen=127.0.0.1:" + httpPorts.get(i),
                    "--set=dns.listen=127.0.0.1:" + (httpPorts.get(i) + 1)));
            command.addAll(options);
            if (i > 0) {
                command.add("--seed=127.0.0.1:" + ports.get(0));
            }
            processes.add(children.start(id, command));
            children.awaitReady(processes.get(i));
        }
        List<Integer> dnsPorts = httpPorts.stream().map(port -> port + 1).toList();
        return new Registry(name, Contender.Role.BUILD, new TagbahnApi(), processes, httpPorts, dnsPorts)
                .await(
                        children,
                        HttpConnection.Request.get("/v1/members"),
                        body -> body.split("\"ALIVE\"", -1).length == nodes + 1);
    }

    @Override
    public HttpConnection.Request register(String service, String id, int slot) {
        return registration(service, id, slot, "");
    }

    private static HttpConnection.Request registration(String service, String id, int slot, String moreFields) {
        return new HttpConnection.Request(
                "POST",
                "/v1/instances",
                "{\"service\":\"%s\",\"id\":\"%s\",\"host\":\"%s\",\"port\":%d,\"leaseMillis\":86400000%s}"
                        .formatted(service, id, RegistryApi.host(slot), Catalog.FIRST_PORT + slot, moreFields));
    }

    @Override
    public HttpConnection.Request registerWithTags(String service, String id, int slot, List<String> tags) {
        return registration(service, id, slot, ",\"tags\":[\"" + String.join("\",\"", tags) + "\"]");
    }

    @Override
    public HttpConnection.Request lookupByTag(String service, String tag) {
        return HttpConnection.Request.get("/v1/lookups?tag=" + URLEncoder.encode(tag, StandardCharsets.UTF_8));
    }

    @Override
    public HttpConnection.Request deregister(String id) {
        return new HttpConnection.Request("DELETE", "/v1/instances/" + id, "");
    }

    @Override
    public List<String> registered() {
        return List.of("\"generation\":");
    }

    @Override
    public HttpConnection.Request lookup(String service) {
        return HttpConnection.Request.get("/v1/services/" + service + "/instances");
    }

    @Override
    public List<String> found() {
        return RegistryApi.ports("port");
    }

    @Override
    public Optional<String> dnsDomain() {
        return Optional.of("service.tagbahn");
    }

    /** A build without deltas rejects the parameter. */
    @Override
    public Feed feed(int port, String service) throws IOException {
        String path = "/v1/watch?tag=" + service;
        HttpConnection.Request deltas = HttpConnection.Request.get(path + "&delta=true");
        return Feed.stream(
                HttpConnection.call(port, deltas).isOk(List.of()) ? deltas : HttpConnection.Request.get(path));
    }

    @Override
    public Watch watch(HttpConnection connection, String service) throws IOException {
        String path = "/v1/watch?waitMillis=5000&tag=" + service;
        return RegistryApi.longPoll(
                connection,
                HttpConnection.Request.get(path),
                response -> HttpConnection.Request.get(path + "&token="
                        + JsonParser.parseString(response.body())
                                .getAsJsonObject()
                                .get("token")
                                .getAsString()));
    }
}
