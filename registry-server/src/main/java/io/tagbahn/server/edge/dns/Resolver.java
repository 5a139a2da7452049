// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Host;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Origin;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Selector;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.server.callers.RecordedQuery.AtPort;
import io.tagbahn.server.edge.ConsulDirectory.Found;
import io.tagbahn.server.service.lookup.DiscoverResult;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.QueryService;
import io.tagbahn.server.service.lookup.SemanticDiscoverResult;
import io.tagbahn.server.store.InstanceView;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resolves DNS questions against the registry. Confined to one thread, on which it also continues after a lookup. */
final class Resolver {

    private static final Logger log = LoggerFactory.getLogger(Resolver.class);

    /** Minimum size of an answer record. */
    private static final int RECORD_BYTES_MIN = 16;

    /** Caps the summed weight of one address, to prevent overflow. */
    private static final int WEIGHTS_MAX = Integer.MAX_VALUE - Instance.WEIGHT_MAX;

    private final Zone zone;
    private final long ttlSeconds;
    private final Host self;
    private final Supplier<RecordData> authority;
    private final DiscoveryService discovery;
    private final QueryService queries;
    private final CallContext defaults;
    private final NamesFollower names;
    private final RandomGenerator random;
    private final Executor executor;

    /**
     * Creates a resolver.
     *
     * @param ttlSeconds TTL of answer records
     * @param self the advertised host of this node
     * @param defaults the context of every lookup, without its namespace
     * @param names the name indexes of all namespaces
     * @param executor the thread that the resolver is confined to
     */
    Resolver(
            Zone zone,
            long ttlSeconds,
            Host self,
            Supplier<RecordData> authority,
            DiscoveryService discovery,
            QueryService queries,
            CallContext defaults,
            NamesFollower names,
            RandomGenerator random,
            Executor executor) {
        this.zone = zone;
        this.ttlSeconds = ttlSeconds;
        this.self = self;
        this.authority = authority;
        this.discovery = discovery;
        this.queries = queries;
        this.defaults = defaults;
        this.names = names;
        this.random = random;
        this.executor = executor;
    }

    /** @param bytesMax maximum response size, which bounds the number of instances selected */
    CompletionStage<Resolution> resolve(Question question, Origin origin, int bytesMax) {
        DnsRecordType type = question.type();
        return switch (zone.locate(question.domainName())) {
            case Target.Instances instances -> instances(instances, question, origin, bytesMax / RECORD_BYTES_MIN + 1);
            // Any read tells whether a namespace that DNS may answer for exists.
            case Target.NamespaceRoot root ->
                queries.concepts(defaults.withNamespace(root.namespace()))
                        .handle((concepts, error) -> error == null ? Resolution.NO_DATA : failed(Futures.cause(error)));
            case Target.Foreign _ -> CompletableFuture.completedFuture(Resolution.REFUSED);
            case Target.Nonexistent _ -> CompletableFuture.completedFuture(Resolution.NO_SUCH_NAME);
            case Target.Address named ->
                CompletableFuture.completedFuture(ofAddress(Optional.of(named.address()), type));
            case Target.NameServer _ -> CompletableFuture.completedFuture(ofAddress(self.address(), type));
            case Target.Apex _ -> CompletableFuture.completedFuture(apex(type));
            case Target.Empty _ -> CompletableFuture.completedFuture(Resolution.NO_DATA);
        };
    }

    private Resolution apex(DnsRecordType type) {
        if (type.equals(DnsRecordType.SOA)) {
            return found(List.of(authority.get()));
        }
        if (type.equals(DnsRecordType.NS)) {
            return found(List.of(RecordData.nameServer(zone.nameServer(self), self.address())));
        }
        return type.equals(DnsRecordType.ANY) ? found(List.of(RecordData.minimalAny())) : Resolution.NO_DATA;
    }

    private Resolution ofAddress(Optional<InetAddress> address, DnsRecordType type) {
        if (type.equals(DnsRecordType.ANY)) {
            return found(List.of(RecordData.minimalAny()));
        }
        return address.filter(known -> RecordData.typeOf(known).equals(type))
                .map(known -> found(List.of(RecordData.address(known))))
                .orElse(Resolution.NO_DATA);
    }

    private Resolution found(List<RecordData> contents) {
        return new Resolution(DnsResponseCode.NOERROR, contents, ttlSeconds);
    }

    // ------------------------------------------------------------ instances

    private CompletionStage<Resolution> instances(Target.Instances target, Question question, Origin origin, int max) {
        CompletionStage<Found> lookup;
        try {
            lookup = of(target, question.type(), origin);
        } catch (InvalidArgument | InvalidServiceName e) {
            return CompletableFuture.completedFuture(Resolution.NO_SUCH_NAME);
        }
        return then(lookup, (found, error) -> {
            if (error != null) {
                return failed(error, target);
            }
            return isInconclusive(found, target)
                    ? Resolution.FAILED
                    : toResolution(found.instances(), target, question, max).marked(found);
        });
    }

    /** Returns true if missing data may be why there is no instance to call. Consul's directory decides that itself. */
    private static boolean isInconclusive(Found found, Target.Instances target) {
        return found.mayBeIncomplete()
                && !(target.source() instanceof Target.Listed)
                && found.instances().stream().noneMatch(Instance::canTakeCalls);
    }

    private <T> CompletionStage<T> then(CompletionStage<Found> lookup, BiFunction<Found, Throwable, T> handler) {
        // A local lookup is already complete, so there is no need to switch threads.
        return lookup.toCompletableFuture().isDone() ? lookup.handle(handler) : lookup.handleAsync(handler, executor);
    }

    private CompletionStage<Found> of(Target.Instances target, DnsRecordType type, Origin origin) {
        Target.Source source = target.source();
        CallContext context = defaults.withNamespace(target.namespace())
                .withOrigin(origin.askingFor(target.port(), RecordData.familyOf(type)));
        if (source instanceof Target.Listed listed) {
            return listed.lookup().apply(type, context);
        }
        if (source instanceof Target.ShortName name) {
            return queries.matchesOfLabel(name.folded(), context).thenApply(Resolver::distinct);
        }
        return source instanceof Target.Service service
                ? discovery
                        .instancesInAnyCase(service.folded(), spellings(service, target.namespace()), context)
                        .thenApply(Resolver::instancesIn)
                : ofConcept(((Target.Concept) source).query(), context);
    }

    private static Found instancesIn(DiscoverResult found) {
        List<Instance> instances = new ArrayList<>(found.peers().size());
        for (InstanceView peer : found.peers()) {
            instances.add(peer.instance());
        }
        return new Found(instances, found.degradedReason());
    }

    /** Returns the case variants to look up. A newly registered name may not be indexed yet. */
    private List<String> spellings(Target.Service service, Namespace namespace) {
        List<String> known = new ArrayList<>(1);
        for (NamesByCase index : names.names(namespace).orElse(List.of())) {
            known.addAll(index.spellings(service.folded()));
        }
        if (!known.isEmpty()) {
            return Collections.unmodifiableList(known);
        }
        if (!NamesByCase.isName(service.name())) {
            throw new InvalidServiceName("not representable as a DNS name", service.name());
        }
        List<String> spellings = List.copyOf(new LinkedHashSet<>(List.of(service.name(), service.folded())));
        // Reject invalid tags now: a later rejection would not show whether the name exists.
        spellings.forEach(Tag::parse);
        return Collections.unmodifiableList(spellings);
    }

    private CompletionStage<Found> ofConcept(MatchQuery query, CallContext context) {
        return queries.matches(query, Selector.NONE, Optional.empty(), context).thenApply(Resolver::distinct);
    }

    private static Found distinct(SemanticDiscoverResult found) {
        Map<Object, Instance> instances = new LinkedHashMap<>();
        found.found().forEach(match -> addAll(match.peers(), instances));

        return new Found(instances.values(), found.degradedReason());
    }

    private static void addAll(List<InstanceView> peers, Map<Object, Instance> instances) {
        for (InstanceView peer : peers) {
            instances.put(peer.instance().id(), peer.instance());
        }
    }

    private Resolution failed(Throwable error, Target.Instances target) {
        Throwable cause = Futures.cause(error);
        return cause instanceof NoPeersAvailable ? noInstances(target) : failed(cause);
    }

    private static Resolution failed(Throwable cause) {
        if (cause instanceof NotFound) {
            return Resolution.NO_SUCH_NAME;
        }
        if (cause instanceof Unauthorized) {
            return Resolution.REFUSED;
        }
        if (!(cause instanceof RegistryException)) {
            log.error("DNS lookup failed", cause);
        }
        return Resolution.FAILED;
    }

    /** Chooses between NODATA and NXDOMAIN when no instance is available, depending on whether the name exists. */
    private Resolution noInstances(Target.Instances target) {
        if (!(target.source() instanceof Target.Service service)) {
            return Resolution.NO_DATA;
        }
        Optional<List<NamesByCase>> known = names.names(target.namespace());
        if (known.isEmpty()) {
            return Resolution.FAILED;
        }
        return known.get().stream().anyMatch(index -> exists(index, service.folded(), target.form()))
                ? Resolution.NO_DATA
                : names.isFollowing() ? Resolution.NO_SUCH_NAME : Resolution.FAILED;
    }

    /**
     * Every form of a registered name exists. So does every name above one, because resolvers take NXDOMAIN to mean that
     * there is nothing below it either (RFC 8020): {@code pay} above {@code eu.pay}, and {@code pay._tcp} above
     * {@code _eu.pay._tcp}.
     */
    private static boolean exists(NamesByCase names, String name, Target.Form form) {
        String tcp = "." + Zone.TCP;
        boolean registered = !names.spellings(name).isEmpty();
        return switch (form) {
            case PLAIN ->
                names.exists(name)
                        || (name.endsWith(tcp) && names.hasSubdomains(name.substring(0, name.length() - tcp.length())));
            case MAIN_PORT -> registered || names.hasSubdomains("_" + name);
            case NAMED_PORT, BETWEEN -> registered;
        };
    }

    private Resolution toResolution(
            Collection<Instance> instances, Target.Instances target, Question question, int max) {
        DnsRecordType type = question.type();
        if (instances.isEmpty()) {
            return noInstances(target);
        }
        boolean machine = target.source() instanceof Target.Listed listed && !listed.hasPorts();
        if (machine && type.equals(DnsRecordType.SRV)) {
            return Resolution.NO_DATA;
        }
        if (target.form() == Target.Form.NAMED_PORT
                && instances.stream().noneMatch(each -> port(each, target).isPresent())) {
            return Resolution.NO_SUCH_NAME;
        }
        // Consul's directory has left out weight 0 already. There, a weight of 0 during a warning is only a low
        // preference.
        Collection<Instance> callable = target.source() instanceof Target.Listed
                ? instances
                : instances.stream().filter(Instance::canTakeCalls).toList();
        // SRV queries are exempt from the alias, as in Consul: ports and weights would otherwise be lost.
        if (target.form() == Target.Form.PLAIN && !type.equals(DnsRecordType.SRV)) {
            Optional<RecordData> alias = alias(callable, question.domainName());
            if (alias.isPresent()) {
                return found(List.of(alias.get()));
            }
        }
        if (machine && type.equals(DnsRecordType.TXT)) {
            return found(instances.stream()
                    .flatMap(each -> each.metadata().entrySet().stream())
                    .map(entry -> RecordData.attribute(entry.getKey(), entry.getValue()))
                    .toList());
        }
        if (type.equals(DnsRecordType.ANY)) {
            return target.form() == Target.Form.BETWEEN ? Resolution.NO_DATA : found(List.of(RecordData.minimalAny()));
        }
        if (type.equals(DnsRecordType.SRV) && target.form() != Target.Form.BETWEEN) {
            return found(services(callable, target, max));
        }
        return target.form() == Target.Form.PLAIN ? found(addresses(callable, type, max)) : Resolution.NO_DATA;
    }

    private static OptionalInt port(Instance instance, Target.Instances target) {
        if (target.form() != Target.Form.NAMED_PORT) {
            return OptionalInt.of(instance.port());
        }
        return AtPort.numberOf(instance, target.port());
    }

    private record Service(Host host, int port) {}

    private List<RecordData> services(Collection<Instance> instances, Target.Instances target, int max) {
        Map<Service, Integer> weights = new LinkedHashMap<>();
        for (Instance instance : instances) {
            OptionalInt port = port(instance, target);
            // Instances with the same host and port share a record, because two would be duplicates or conflict.
            if (port.isPresent()) {
                weights.merge(new Service(instance.host(), port.getAsInt()), instance.weight(), Resolver::sum);
            }
        }
        List<RecordData> contents = new ArrayList<>();
        for (Service each : WeightedShuffle.of(weights, max, random)) {
            int weight = Math.min(Instance.WEIGHT_MAX, weights.getOrDefault(each, 0));
            contents.add(RecordData.service(weight, each.port(), each.host(), zone));
        }
        return contents;
    }

    /**
     * Returns a CNAME to one host name, chosen by weight, unless an instance with an IP address can take the traffic. A
     * name has at most one CNAME and then no addresses of either family (RFC 1034, section 3.6.2).
     */
    private Optional<RecordData> alias(Collection<Instance> instances, DomainName queried) {
        Map<DomainName, Integer> weights = new LinkedHashMap<>();
        boolean hasAddress = false;
        for (Instance instance : instances) {
            if (instance.host().address().isEmpty()) {
                weights.merge(zone.nameOf(instance.host()), instance.weight(), Resolver::sum);
            } else if (instance.weight() > 0) {
                return Optional.empty();
            } else {
                hasAddress = true;
            }
        }
        weights.remove(queried); // an alias of itself would be a loop
        if (hasAddress) {
            weights.values().removeIf(weight -> weight == 0);
        }
        return WeightedShuffle.of(weights, 1, random).stream().findFirst().map(RecordData::alias);
    }

    /** A and AAAA records carry no weight, so addresses of weight 0 are returned only if there are no others. */
    private List<RecordData> addresses(Collection<Instance> instances, DnsRecordType type, int max) {
        Map<InetAddress, Integer> weights = new LinkedHashMap<>();
        boolean hasWeight = false;
        for (Instance instance : instances) {
            Optional<InetAddress> address = instance.host().address();
            if (address.isPresent() && RecordData.typeOf(address.get()).equals(type)) {
                weights.merge(address.get(), instance.weight(), Resolver::sum);
                hasWeight |= instance.weight() > 0;
            }
        }
        List<RecordData> contents = new ArrayList<>();
        for (InetAddress address : WeightedShuffle.of(weights, max, random)) {
            if (!hasWeight || weights.getOrDefault(address, 0) > 0) {
                contents.add(RecordData.address(address));
            }
        }
        return contents;
    }

    private static int sum(int weights, int weight) {
        return Math.min(WEIGHTS_MAX, weights) + weight;
    }
}
