// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.concurrent.Watchdog;
import io.tagbahn.model.HostPort;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.UnsentResponses;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.AdmissionController;
import io.tagbahn.server.edge.CallMeters;
import io.tagbahn.server.edge.TracedCalls;
import io.tagbahn.server.edge.dns.DnsServer;
import io.tagbahn.server.edge.dns.DnsTerms;
import io.tagbahn.server.edge.http.WebResource;
import io.tagbahn.server.edge.metrics.MetricsResource;
import io.tagbahn.server.edge.metrics.ServiceMetrics;
import io.tagbahn.server.edge.peer.GossipEdge;
import io.tagbahn.server.edge.sparql.SparqlResource;
import io.tagbahn.server.edge.sparql.VocabularyResource;
import io.tagbahn.server.edge.thrift.ThriftAdmission;
import io.tagbahn.server.edge.thrift.ThriftEdge;
import io.tagbahn.server.edge.thrift.ThriftMeter;
import io.tagbahn.server.node.Node.Sources;
import io.tagbahn.server.node.config.BindFailure;
import io.tagbahn.server.node.config.DnsSettings;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.SelectionService;
import io.tagbahn.server.trace.Tracing;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's Thrift, HTTP and DNS ports, and mounts the APIs on them. The ports share one budget of connections,
 * and close with the node's {@link CloseStack}.
 */
final class ClientPorts {

    /** Logs as the node, like the rest of its startup. */
    private static final Logger log = LoggerFactory.getLogger(Node.class);

    private final Services services;
    private final CompatApis compat;
    private final AdmissionController admission;
    private final Optional<Tracing> tracing;
    private final Joined joined;
    private final CloseStack opened;
    private final NodeConfig config;
    private final Sources sources;
    private final NodeAccess access;
    private final Watchdog watchdog;
    private final ConnectionBudget connections;
    private final UnsentResponses unsent;
    private final Optional<SparqlResource> sparql;
    private final SelectionService selections;
    private final CallMeters meters = new CallMeters();

    ClientPorts(
            Services services,
            CompatApis compat,
            AdmissionController admission,
            Optional<Tracing> tracing,
            Joined joined,
            CloseStack opened,
            NodeResources resources) {
        this.services = services;
        this.compat = compat;
        this.admission = admission;
        this.tracing = tracing;
        this.joined = joined;
        this.opened = opened;
        this.config = resources.config();
        this.sources = resources.sources();
        this.access = resources.access();
        this.watchdog = resources.watchdog();
        this.connections = withinFileLimit(config);
        this.unsent = new UnsentResponses(config.http().limits().outboundBytesMax(), sources.ticker());
        this.sparql = config.sparql()
                .map(settings -> opened.add(new SparqlResource(services, settings, sources.ticker(), sources.clock())));
        this.selections = sparql.isPresent() ? sparql.get() : SelectionService.DISABLED;
    }

    private static ConnectionBudget withinFileLimit(NodeConfig config) {
        ConnectionBudget configured = ConnectionBudget.configured(config);
        ConnectionBudget granted =
                FileDescriptorLimit.ofThisProcess().map(configured::within).orElse(configured);
        if (!granted.equals(configured)) {
            log.warn(
                    "the open file limit (ulimit -n) is too low: connection limits are {} instead of {}",
                    granted,
                    configured);
        }
        return granted;
    }

    ConnectionBudget connections() {
        return connections;
    }

    CallMeters meters() {
        return meters;
    }

    RpcServer openThrift(EventLoops loops) {
        ThriftAdmission thriftAdmission = new ThriftAdmission(admission, unsent);
        RpcServer server = BindFailure.naming(
                NodeSettings.LISTEN,
                () -> RpcServer.start(
                        loops,
                        config.listen().socketAddress(),
                        ThriftMeter.metered(traced(publicMethods(thriftAdmission)), meters, sources.ticker()),
                        config.rpc().limits().toBuilder()
                                .connectionsMax(connections.rpc())
                                .build(),
                        thriftAdmission,
                        access.tls()));
        opened.add(() -> server.close(config.drain()));
        return server;
    }

    private RpcService publicMethods(ThriftAdmission thriftAdmission) {
        return RpcService.builder()
                .all(ThriftEdge.serviceOf(services, selections, thriftAdmission))
                .all(GossipEdge.seed(
                        config.cluster().name(),
                        config.joining().keys().isPresent(),
                        () -> joined.memberPort().address(),
                        () -> joined.memberPort().gossip().isNew(),
                        sources.ticker()))
                .build();
    }

    private RpcService traced(RpcService methods) {
        return tracing.map(spans -> TracedCalls.ofClients(methods, spans)).orElse(methods);
    }

    Optional<HttpPort> openHttp(RpcServer thrift, NodeMetrics metrics) {
        Optional<HttpPort> started = HttpPort.open(
                config,
                connections.http(),
                services,
                selections,
                compat,
                webResources(metrics),
                admission,
                unsent,
                meters,
                access.tls(),
                tracing,
                watchdog,
                sources);
        started.ifPresent(opened::add);
        thrift.adviseHttpClients(started.map(port -> "The HTTP API and the console are on port "
                        + port.address().getPort() + ".")
                .orElse("HTTP is disabled on this node; set http.listen to enable it."));
        return started;
    }

    /** Creates the resources that are mounted on the HTTP port. */
    private List<WebResource> webResources(NodeMetrics metrics) {
        List<WebResource> resources = new ArrayList<>();
        ServiceMetrics ofServices = opened.add(new ServiceMetrics(services.registrations(), services.callers()));
        resources.add(opened.add(new MetricsResource(
                metrics.metrics(), ofServices::scrape, services.guard()::checkReadMetrics, metrics::refresh)));
        resources.add(new VocabularyResource());
        sparql.ifPresent(resources::add);
        return resources;
    }

    Optional<DnsServer> openDns(HostPort advertised) {
        return config.dns()
                .map(settings -> opened.add(dns(settings.withConnectionsMax(connections.dns()), advertised)));
    }

    private DnsServer dns(DnsTerms settings, HostPort advertised) {
        return BindFailure.naming(
                DnsSettings.LISTEN,
                () -> DnsServer.start(
                        settings,
                        services,
                        compat.consulDirectory(),
                        access.admitDns(),
                        admission,
                        advertised.host(),
                        sources.ticker(),
                        sources.clock(),
                        sources.forkRandom()));
    }
}
