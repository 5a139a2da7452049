// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.service.gateway.Finding;
import io.tagbahn.server.service.gateway.RegistryMirror.Viewer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Answers the DNS domain from the index.
 *
 * @param views authorizes a read, and returns the views of its namespace and then of its fallback list
 */
record ConsulLookups(
        String datacenter,
        Function<CallContext, CompletionStage<List<ConsulView>>> views,
        Supplier<HostPort> advertised,
        CallContext context)
        implements ConsulDirectory {

    /** The service under which Consul lists its own servers. */
    private static final ServiceName SERVERS = new ServiceName("consul");

    @Override
    public ConsulDirectory in(CallContext request) {
        return new ConsulLookups(datacenter, views, advertised, request);
    }

    @Override
    public CompletionStage<Found> service(String name, Optional<String> tag, Optional<String> port, Family family) {
        RecordedQuery named = Topic.query(name, tag.stream().toList(), ConsulFilter.NONE);
        RecordedQuery query = port.isEmpty()
                ? named
                : new RecordedQuery.AtPort(named, port.get().toLowerCase(Locale.ROOT));
        return views.apply(context)
                .thenCompose(lookupOrder -> lookupOrder
                        .get(0)
                        .viewer()
                        .lookUp(
                                query,
                                () -> CompletableFuture.completedFuture(service(lookupOrder, name, tag, port, family)),
                                found -> ConsulView.available(lookupOrder, query)));
    }

    private Found service(
            List<ConsulView> lookupOrder, String name, Optional<String> tag, Optional<String> port, Family family) {
        ConsulView own = lookupOrder.get(0);
        List<Topic> topics = Topic.named(name);
        if (lookupOrder.stream().allMatch(view -> view.first(topics).findAny().isEmpty())) {
            if (!name.equalsIgnoreCase(SERVERS.value())) {
                throw unknown(own, topics);
            }
            List<Instance> servers =
                    List.of(Instance.of(SERVERS, advertised.get()).withWeight(1));
            return new Found(tag.isEmpty() && port.isEmpty() ? servers : List.of(), DegradedReason.NONE);
        }
        Function<ConsulView, Stream<ConsulInstance>> available = view -> view.first(topics)
                .filter(each -> each.isAvailable()
                        && tag.map(each::hasTag).orElse(true)
                        && (port.isEmpty()
                                || addresses(each, port, family).findAny().isPresent()));
        List<Instance> instances = available
                .apply(Viewer.answering(
                        lookupOrder,
                        available.andThen(
                                found -> found.map(each -> each.registration().effective()))))
                .flatMap(each -> addresses(each, port, family))
                .toList();
        return found(own, topics, instances);
    }

    private static Found found(ConsulView view, List<Topic> topics, List<Instance> instances) {
        Viewer viewer = view.viewer();
        viewer.checkMayAnswer(instances.isEmpty() ? view.nothingIn(topics) : Finding.INSTANCES);
        return new Found(instances, viewer.degradedReason());
    }

    private static Stream<Instance> addresses(ConsulInstance of, Optional<String> port, Family family) {
        return port.isEmpty() ? Stream.of(forDns(of, family)) : atPort(of, port.get(), family);
    }

    private static Instance forDns(ConsulInstance of, Family family) {
        Instance main = of.forDns();
        return tagged(main.host(), of::fields, family)
                .map(host -> Instance.of(main.serviceName(), new HostPort(host, main.port()))
                        .withWeight(main.weight()))
                .orElse(main);
    }

    /** Returns the LAN address of the wanted family from {@code TaggedAddresses}, if the main address is of the other. */
    private static Optional<Host> tagged(Host main, Supplier<Map<String, Object>> fields, Family family) {
        if (family == Family.ANY
                || main.address().isEmpty()
                || isOf(family, main)
                || !(fields.get().get("TaggedAddresses") instanceof Map<?, ?> addresses)) {
            return Optional.empty();
        }
        for (String tag : List.of(family == Family.IPV4 ? "lan_ipv4" : "lan_ipv6", "lan")) {
            // A service's entry has an address and a port, and a node's is only an address.
            Object entry = addresses.get(tag);
            Object address = entry instanceof Map<?, ?> struct ? struct.get("Address") : entry;
            Optional<Host> host = address instanceof String text ? parse(text) : Optional.empty();
            if (host.isPresent() && isOf(family, host.get())) {
                return host;
            }
        }
        return Optional.empty();
    }

    /** Consul does not validate tagged addresses, so they may be any text. */
    private static Optional<Host> parse(String text) {
        try {
            return Optional.of(Host.parse(text));
        } catch (InvalidArgument e) {
            return Optional.empty();
        }
    }

    private static boolean isOf(Family family, Host host) {
        return host.address().filter(address -> Family.of(address) == family).isPresent();
    }

    private static Stream<Instance> atPort(ConsulInstance of, String name, Family family) {
        Instance main = forDns(of, family);
        return of.instance().namedPorts().entrySet().stream()
                .filter(named -> named.getKey().equalsIgnoreCase(name))
                .map(named -> Instance.of(main.serviceName(), new HostPort(main.host(), named.getValue()))
                        .withWeight(main.weight()));
    }

    @Override
    public CompletionStage<Found> node(String name, Family family) {
        Topic node = Topic.node(name);
        return views.apply(context)
                .thenApply(lookupOrder -> lookupOrder.get(0))
                .thenApply(own -> own.in(node)
                        .min(NodeClaim.STRONGEST_FIRST)
                        .map(instance -> found(own, List.of(node), List.of(nodeOf(instance, family))))
                        .orElseThrow(() -> unknown(own, List.of(node))));
    }

    private static Instance nodeOf(ConsulInstance of, Family family) {
        Host main = of.node().address();
        Host host = tagged(main, of::nodeFields, family).orElse(main);
        return Instance.of(
                        of.instance().serviceName(),
                        new HostPort(host, of.instance().port()))
                .withMetadata(of.nodeMeta());
    }

    private static RegistryException unknown(ConsulView view, List<Topic> topics) {
        view.viewer().checkMayAnswer(view.nothingIn(topics));
        return view.viewer()
                .notFound("nothing is registered as " + topics.get(0).name());
    }
}
