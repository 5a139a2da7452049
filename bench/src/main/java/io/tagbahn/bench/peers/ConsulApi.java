// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.Program;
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

/** Consul's HTTP API, and how its servers are started. */
final class ConsulApi implements RegistryApi {

    static final String GUARANTEES = "servers with raft_multiplier=1. A registration goes straight to the catalog, and "
            + "is acknowledged after a majority has fsynced it. HTTP and DNS lookups allow stale results, so "
            + "every server answers from its own memory. Watches go to the leader, which learns of a change first.";

    static Registry start(ChildProcesses children, int nodes) throws IOException, InterruptedException {
        List<Integer> ports = Ports.free(2 * nodes);
        List<Integer> httpPorts = ports.subList(nodes, 2 * nodes);
        List<ChildProcess> processes = new ArrayList<>();
        for (int i = 0; i < nodes; i++) {
            String id = "consul-" + (i + 1);
            String join = i == 0 ? "" : "\"127.0.0.1:" + (ports.get(0) + 1) + "\"";
            int raft = ports.get(i);
            int http = httpPorts.get(i);
            Path config = children.write(id + ".json", """
            {"server": true, "bootstrap_expect": %d, "node_name": "%s", "retry_join": [%s], "retry_interval": "200ms",
             "bind_addr": "127.0.0.1", "client_addr": "127.0.0.1", "advertise_addr": "127.0.0.1",
             "ports": {"server": %d, "serf_lan": %d, "http": %d, "dns": %d, "serf_wan": -1, "grpc": -1},
             "disable_update_check": true, "disable_host_node_id": true, "log_level": "err",
             "performance": {"raft_multiplier": 1}, "dns_config": {"allow_stale": true},
             "limits": {"http_max_conns_per_client": 10000}}
            """.formatted(nodes, id, join, raft, raft + 1, http, http + 1));
            processes.add(children.start(
                    id,
                    List.of(
                            Program.CONSUL.executable(),
                            "agent",
                            "-config-file=" + config,
                            "-data-dir=" + children.path(id))));
        }
        List<Integer> dnsPorts = httpPorts.stream().map(port -> port + 1).toList();
        return new Registry("consul", Contender.Role.PEER, new ConsulApi(), processes, httpPorts, dnsPorts)
                .await(children, HttpConnection.Request.get("/v1/status/leader"), body -> body.contains("127.0.0.1"));
    }

    @Override
    public HttpConnection.Request register(String service, String id, int slot) {
        return registration(service, id, slot, "");
    }

    private static HttpConnection.Request registration(String service, String id, int slot, String moreFields) {
        return new HttpConnection.Request(
                "PUT",
                "/v1/catalog/register",
                "{\"Node\":\"host-%d\",\"Address\":\"%s\",\"Service\":{\"Service\":\"%s\",\"ID\":\"%s\",\"Port\":%d%s}}"
                        .formatted(slot, RegistryApi.host(slot), service, id, Catalog.FIRST_PORT + slot, moreFields));
    }

    @Override
    public HttpConnection.Request registerWithTags(String service, String id, int slot, List<String> tags) {
        return registration(service, id, slot, ",\"Tags\":[\"" + String.join("\",\"", tags) + "\"]");
    }

    @Override
    public HttpConnection.Request lookupByTag(String service, String tag) {
        return HttpConnection.Request.get(
                lookup(service).path() + "&tag=" + URLEncoder.encode(tag, StandardCharsets.UTF_8));
    }

    @Override
    public HttpConnection.Request deregister(String id) {
        return new HttpConnection.Request(
                "PUT", "/v1/catalog/deregister", "{\"Node\":\"host-0\",\"ServiceID\":\"%s\"}".formatted(id));
    }

    @Override
    public List<String> registered() {
        return List.of("true");
    }

    @Override
    public HttpConnection.Request lookup(String service) {
        return HttpConnection.Request.get(healthy(service) + "&stale");
    }

    private static String healthy(String service) {
        return "/v1/health/service/" + service + "?passing";
    }

    @Override
    public List<String> found() {
        return RegistryApi.ports("Port");
    }

    @Override
    public Optional<String> dnsDomain() {
        return Optional.of("service.consul");
    }

    @Override
    public Feed feed(int port, String service) {
        return new Feed(
                HttpConnection.Request.get(healthy(service)),
                headers -> HttpConnection.Request.get(healthy(service) + "&index=" + headers.apply("x-consul-index")));
    }

    @Override
    public Watch watch(HttpConnection connection, String service) throws IOException {
        // Not stale: a follower applies a write up to 100 ms after the leader.
        HttpConnection.Request lookup = HttpConnection.Request.get(healthy(service));
        return RegistryApi.longPoll(
                connection,
                lookup,
                response -> HttpConnection.Request.get(
                        lookup.path() + "&wait=5s&index=" + response.headers().get("x-consul-index")));
    }
}
