// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.route;

import io.tagbahn.bench.harness.ClusterStarter;
import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.Program;
import io.tagbahn.bench.harness.Progress;
import io.tagbahn.bench.harness.RouterProcess;
import io.tagbahn.bench.harness.RunningCluster;
import io.tagbahn.bench.paired.Comparison;
import io.tagbahn.bench.paired.ComparisonReport;
import io.tagbahn.bench.paired.Contender;
import io.tagbahn.bench.paired.Haproxy;
import io.tagbahn.bench.paired.Sample;
import io.tagbahn.bench.paired.Wrk;
import io.tagbahn.bench.process.ChildProcess;
import io.tagbahn.bench.process.ChildProcesses;
import io.tagbahn.bench.process.Ports;
import io.tagbahn.bench.process.ProcessUsage;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Compares the router with Traefik and HAProxy in front of one backend, and streams a large body through it. */
public final class RouteBench {

    private static final String ROUTER = "tagbahn";
    private static final String DIRECT = "direct";
    private static final String BODY = "{\"order\":1042,\"status\":\"shipped\",\"items\":[\"book\",\"lamp\"]}";
    private static final HttpConnection.Request REQUEST = HttpConnection.Request.get("/orders/1042");
    private static final HttpConnection.Request FIRST_VALUES = HttpConnection.Request.get("/quote?region=r0&amount=1");
    private static final int SUPPLIERS = 100;
    private static final int REGIONS = 4;
    private static final String STREAM_HEAP = "-Xmx128m";

    private final RoutePlan plan;
    private final ChildProcesses children;
    private final RegistryClient registry;
    private final RouterProcess.Starter routers;
    private final List<Comparison> comparisons = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    private RouteBench(RoutePlan plan, ChildProcesses children, RegistryClient registry, HostPort node) {
        this.plan = plan;
        this.children = children;
        this.registry = registry;
        this.routers = new RouterProcess.Starter(children, plan.launcher(), List.of(node));
    }

    public static ComparisonReport run(
            RoutePlan plan, ClusterStarter clusters, ChildProcesses children, Progress progress)
            throws IOException, InterruptedException {
        if (plan.rows().stream().anyMatch(row -> row != RouteRow.STREAM)) {
            for (Program needed : List.of(Program.WRK, Program.HAPROXY)) {
                if (!needed.isInstalled()) {
                    throw new IOException(needed.missing() + ", or select --row " + RouteRow.STREAM);
                }
            }
        }
        progress.at(0, "starting the registry");
        try (RunningCluster cluster = clusters.start(1, 1, List.of());
                RegistryClient registry =
                        RegistryClient.connect(cluster.nodes().get(0).address().toString())) {
            RouteBench bench = new RouteBench(
                    plan, children, registry, cluster.nodes().get(0).address());
            if (plan.rows().contains(RouteRow.REQUESTS)) {
                progress.at(0.03, "small requests");
                bench.requests();
            }
            if (plan.rows().contains(RouteRow.SELECTION)) {
                progress.at(0.45, "routing by a selection");
                bench.selection();
            }
            if (plan.rows().contains(RouteRow.VALUES)) {
                progress.at(0.6, "routing by the values of each request");
                bench.values();
            }
            if (plan.rows().contains(RouteRow.STREAM)) {
                progress.at(0.8, "streaming");
                bench.stream();
            }
            progress.at(1, "done");
            return new ComparisonReport("The router and other proxies", bench.comparisons, bench.notes);
        }
    }

    private void requests() throws IOException, InterruptedException {
        Haproxy backend = Haproxy.constant(children, "backend", BODY);
        registry.register("orders", "127.0.0.1:" + backend.port());
        RouterProcess router = routers.start("router", List.of("--to=orders"));
        List<Contender> contenders = new ArrayList<>();
        List<String> versions =
                new ArrayList<>(List.of(Program.WRK.version(children), Program.HAPROXY.version(children)));
        contenders.add(contender(ROUTER, Contender.Role.BUILD, router.process(), router.port()));
        if (plan.peers().contains(Program.TRAEFIK)) {
            if (Program.TRAEFIK.isInstalled()) {
                versions.add(Program.TRAEFIK.version(children));
                contenders.add(traefik(backend.port()));
            } else {
                notes.add("Left out: " + Program.TRAEFIK.missing() + ".");
            }
        }
        if (plan.peers().contains(Program.HAPROXY)) {
            Haproxy proxy = Haproxy.proxy(children, "haproxy", backend.port());
            contenders.add(contender("haproxy", Contender.Role.PEER, proxy.process(), proxy.port()));
        }
        contenders.add(contender(DIRECT, Contender.Role.FLOOR, backend.process(), backend.port()));
        comparisons.add(new Comparison(
                RouteRow.REQUESTS.toString(),
                1,
                Comparison.Unit.PER_SECOND,
                plan.rounds().run(contenders)));
        notes.add(
                ("requests: %d connections, %d x %d s. The backend is an HAProxy that returns %d constant bytes. Every "
                                + "proxy reuses its connections, adds forwarding headers and writes no access log. Programs: %s.")
                        .formatted(
                                plan.connections(),
                                plan.rounds().rounds(),
                                plan.rounds().duration().toSeconds(),
                                BODY.length(),
                                String.join(", ", versions)));
    }

    /** Each route has its own router, so that the ratio includes what Jena's presence costs a process. */
    private void selection() throws IOException, InterruptedException {
        Haproxy backend = Haproxy.constant(children, "provider", BODY);
        registry.register(
                "cards",
                "127.0.0.1:" + backend.port(),
                "<urn:shop:acme> a <urn:shop:payment>",
                "<urn:shop:acme> <urn:shop:currency> <urn:shop:EUR>");
        children.write(
                "euro.rq",
                "SELECT ?provider { ?provider a <urn:shop:payment> ; <urn:shop:currency> ?currency } LIMIT 1");
        List<Contender> contenders = List.of(
                routing("by-selection", "{sparql: euro.rq, bind: {currency: '<urn:shop:EUR>'}}"),
                routing("by-concept", "{concept: '<urn:shop:payment>'}"));
        comparisons.add(new Comparison(
                RouteRow.SELECTION.toString(),
                1,
                Comparison.Unit.PER_SECOND,
                plan.rounds().run(contenders)));
    }

    /** All providers share one backend, so that the routes differ only in how they choose. */
    private void values() throws IOException, InterruptedException {
        Haproxy backend = Haproxy.constant(children, "suppliers", BODY);
        for (int i = 0; i < SUPPLIERS; i++) {
            String description = "PREFIX : <urn:trip:> :s%d a :supplier ; :region :r%d ; :fee %d.5 ; :amountMax %d ."
                    .formatted(i, i % REGIONS, i, 1_000 * (i + 1));
            registry.register(
                    Instance.of(new ServiceName("supplier-" + i), HostPort.parse("127.0.0.1:" + backend.port())),
                    Description.read("supplier.ttl", description.getBytes(StandardCharsets.UTF_8))
                            .tags());
        }
        children.write("best.rq", """
                PREFIX : <urn:trip:>
                SELECT ?provider ?fee {
                  ?provider a :supplier ; :region ?region ; :fee ?fee ; :amountMax ?max FILTER (?amount <= ?max)
                } ORDER BY ?fee LIMIT 1
                """);
        String byValues = "{sparql: best.rq, from-request: {region: ':', amount: number}}, rows: header";
        List<Contender> contenders = List.of(
                routing("by-name", "{service: supplier-0}", FIRST_VALUES, requestsWith("n % 8 * 10000")),
                routing("repeated-values", byValues, FIRST_VALUES, requestsWith("n % 8 * 10000")),
                routing(
                        "new-values",
                        byValues,
                        FIRST_VALUES,
                        requestsWith("n % 90000 .. '.' .. prefix:gsub('-', '') .. n")));
        comparisons.add(new Comparison(
                RouteRow.VALUES.toString(),
                1,
                Comparison.Unit.PER_SECOND,
                plan.rounds().run(contenders)));
        notes.add(
                "values: a query chooses among %d providers by a region in a pattern and an amount in a filter, and the response has the row."
                        .formatted(SUPPLIERS));
    }

    /** @param amount a Lua expression */
    private static String requestsWith(String amount) {
        return "local function next_request(n) return wrk.format('GET', '/quote?region=r' .. n % " + REGIONS
                + " .. '&amount=' .. " + amount + ") end\n";
    }

    private Contender routing(String name, String target) throws IOException, InterruptedException {
        return routing(name, target, REQUEST, Wrk.cycle(List.of(REQUEST)));
    }

    private Contender routing(String name, String target, HttpConnection.Request first, String requests)
            throws IOException, InterruptedException {
        Path routes = children.write(name + ".yaml", "routes: [{to: " + target + "}]");
        RouterProcess router = routers.start(name, List.of("--routes=" + routes));
        return contender(name, Contender.Role.BUILD, router.process(), router.port(), first, requests);
    }

    private Contender traefik(int backendPort) throws IOException, InterruptedException {
        int port = Ports.free(1).get(0);
        ChildProcess process = children.start(
                "traefik",
                List.of(
                        Program.TRAEFIK.executable(),
                        "--global.checknewversion=false",
                        "--global.sendanonymoususage=false",
                        "--log.level=ERROR",
                        "--entrypoints.web.address=127.0.0.1:" + port,
                        "--serverstransport.maxidleconnsperhost=" + Math.max(200, plan.connections()),
                        "--providers.file.filename="
                                + children.write("traefik-routes.yaml", """
            http:
              routers:
                backend: {rule: "PathPrefix(`/`)", service: backend}
              services:
                backend:
                  loadBalancer:
                    servers: [{url: "http://127.0.0.1:%d"}]
            """.formatted(backendPort))));
        return contender("traefik", Contender.Role.PEER, process, port);
    }

    private Contender contender(String name, Contender.Role role, ChildProcess process, int port)
            throws IOException, InterruptedException {
        return contender(name, role, process, port, REQUEST, Wrk.cycle(List.of(REQUEST)));
    }

    /** @param requests see {@link Wrk} */
    private Contender contender(
            String name,
            Contender.Role role,
            ChildProcess process,
            int port,
            HttpConnection.Request first,
            String requests)
            throws IOException, InterruptedException {
        children.await(
                name + " to reach the backend",
                List.of(process),
                () -> HttpConnection.call(port, first).isOk(List.of(BODY)));
        Wrk load = new Wrk(children, List.of(port), plan.connections(), requests, List.of(BODY));
        return new Contender(name, role, List.of(process.pid()), load);
    }

    private void stream() throws IOException, InterruptedException {
        int backendPort = Ports.free(1).get(0);
        children.awaitReady(children.startJava(
                "stream-backend",
                List.of("-XX:+UseSerialGC", "-Xmx64m"),
                StreamBackend.class,
                List.of(Integer.toString(backendPort))));
        registry.register("files", "127.0.0.1:" + backendPort);
        RouterProcess router = routers.start(
                "stream-router",
                List.of("--to=files", "--request-timeout=10m"),
                Map.of("TAGBAHN_JVM_OPTS", STREAM_HEAP));
        StreamClient client = new StreamClient(plan.streamMebibytes());
        addStream("upload", client.upload(router.port()), client.upload(backendPort));
        router.process().checkAlive();
        addStream("download", client.download(router.port()), client.download(backendPort));
        router.process().checkAlive();
        ProcessUsage.peakResidentBytes(router.process().pid())
                .ifPresent(bytes -> comparisons.add(new Comparison(
                        "stream-memory",
                        1,
                        Comparison.Unit.MEBIBYTES,
                        List.of(new Comparison.Result(
                                ROUTER, Contender.Role.BUILD, List.of(Sample.of((double) bytes / (1 << 20))))))));
        notes.add(("upload, download: one body of %d MiB each, verified by its checksum, through a new router with %s. "
                        + "The receiver waits %d s before it reads, which is not counted. stream-memory: that router's "
                        + "peak resident memory.")
                .formatted(plan.streamMebibytes(), STREAM_HEAP, StreamBackend.STALL.toSeconds()));
    }

    private void addStream(String row, Sample routed, Sample direct) {
        comparisons.add(new Comparison(
                row,
                1,
                Comparison.Unit.MEBIBYTES_PER_SECOND,
                List.of(
                        new Comparison.Result(ROUTER, Contender.Role.BUILD, List.of(routed)),
                        new Comparison.Result(DIRECT, Contender.Role.FLOOR, List.of(direct)))));
    }
}
