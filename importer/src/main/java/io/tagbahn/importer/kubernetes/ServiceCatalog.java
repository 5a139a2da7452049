// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import io.tagbahn.importer.Entry;
import io.tagbahn.importer.Feed;
import io.tagbahn.importer.Source;
import io.tagbahn.importer.kubernetes.ServiceSettings.Mapping;
import io.tagbahn.importer.kubernetes.Slice.Backend;
import io.tagbahn.model.Host;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Locality;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceName;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/**
 * Joins Services with their EndpointSlices, and publishes the instances that a change affects. Thread-safe.
 *
 * <p>If a Service's annotations seem mistyped, its pods are still followed, with the settings of its last good copy.
 */
final class ServiceCatalog {

    private static final String POD = "kubernetes.pod";
    private static final String APP_PROTOCOL = "kubernetes.app-protocol";

    /** The metadata that selects TLS for the router and for Spring and Eureka's clients, and the named port that does the same. */
    private static final String SECURE = "secure";

    /** A service of the registry. */
    private record Name(Namespace namespace, String service) {}

    private record Address(String host, int port) {}

    /** All that maps to one service. With a single target namespace, that can come from several namespaces. */
    private static final class Group {
        private final Map<String, ServiceSettings> servicesByNamespace = new HashMap<>();
        private final Map<String, Slice> slices = new TreeMap<>();
        private Optional<ServiceSettings> publishedService = Optional.empty();
        private Map<Address, Backend> published = Map.of();

        /** Any recent copy. It outlasts the pods, but not the Service. */
        private Optional<Entry> lastGood = Optional.empty();
    }

    private final Optional<Namespace> into;
    private final Feed feed;
    private final Map<Name, Group> groups = new HashMap<>();

    ServiceCatalog(Optional<Namespace> into, Feed feed) {
        this.into = into;
        this.feed = feed;
    }

    /** @param removed includes the earlier versions of the added ones */
    synchronized void servicesChanged(List<ServiceSettings> removed, List<ServiceSettings> added) {
        Set<Name> touched = new HashSet<>();
        removed.forEach(service -> group(service.namespace(), service.name(), touched)
                .servicesByNamespace
                .remove(service.namespace()));
        added.forEach(service -> group(service.namespace(), service.name(), touched)
                .servicesByNamespace
                .put(service.namespace(), service));
        publish(touched);
    }

    /** @param removed includes the earlier versions of the added ones */
    synchronized void slicesChanged(List<Slice> removed, List<Slice> added) {
        Set<Name> touched = new HashSet<>();
        removed.forEach(slice -> group(slice.namespace(), slice.service(), touched)
                .slices
                .remove(slice.namespace() + "/" + slice.name()));
        added.forEach(slice -> group(slice.namespace(), slice.service(), touched)
                .slices
                .put(slice.namespace() + "/" + slice.name(), slice));
        publish(touched);
    }

    /** See {@link Source#recall}. The copies are read without the lock, so that the watches go on meanwhile. */
    void recall(BiFunction<Namespace, ServiceName, List<Entry>> copies) {
        for (Name name : unclear()) {
            copies.apply(name.namespace(), new ServiceName(name.service())).stream()
                    .findFirst()
                    .ifPresent(copy -> recall(name, copy));
        }
    }

    private synchronized List<Name> unclear() {
        return groups.entrySet().stream()
                .filter(group ->
                        group.getValue().servicesByNamespace.values().stream().anyMatch(ServiceSettings::isUnclear))
                .map(Map.Entry::getKey)
                .toList();
    }

    private synchronized void recall(Name name, Entry copy) {
        Group group = groups.get(name);
        if (group != null) {
            group.lastGood = Optional.of(copy);
            group.publishedService = Optional.empty();
            publish(Set.of(name));
        }
    }

    private Group group(String namespace, String service, Set<Name> touched) {
        Name name = new Name(into.orElseGet(() -> new Namespace(namespace)), service);
        touched.add(name);
        return groups.computeIfAbsent(name, key -> new Group());
    }

    private void publish(Set<Name> names) {
        Map<Feed.Key, Optional<Entry>> changes = new HashMap<>();
        for (Name name : names) {
            Group group = Objects.requireNonNull(groups.get(name));
            Set<String> problems = new TreeSet<>();
            Optional<ServiceSettings> service = choose(group, name, problems);
            Map<Address, Backend> backends =
                    service.map(each -> backends(group, each, problems)).orElse(Map.of());
            group.published.keySet().stream()
                    .filter(address -> !backends.containsKey(address))
                    .forEach(address -> changes.put(
                            new Feed.Key(
                                    name.namespace(), instance(name, address).id()),
                            Optional.empty()));
            Map<Address, Backend> unchanged = service.equals(group.publishedService) ? group.published : Map.of();
            for (Address address : List.copyOf(backends.keySet())) {
                Backend backend = Objects.requireNonNull(backends.get(address));
                if (backend.equals(unchanged.get(address))) {
                    continue;
                }
                try {
                    Entry entry = entry(instance(name, address), service.orElseThrow(), backend);
                    changes.put(new Feed.Key(name.namespace(), entry.id()), Optional.of(entry));
                    group.lastGood = Optional.of(entry);
                } catch (InvalidArgument e) {
                    problems.add("skipped an endpoint of " + describe(service.orElseThrow()) + ": " + e.getMessage());
                    backends.remove(address);
                    if (group.published.containsKey(address)) {
                        changes.put(
                                new Feed.Key(
                                        name.namespace(),
                                        instance(name, address).id()),
                                Optional.empty());
                    }
                }
            }
            group.published = backends;
            group.publishedService = service;
            group.lastGood = group.lastGood.filter(copy -> service.isPresent());
            feed.problem(
                    name.namespace() + "/" + name.service(),
                    problems.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", problems)));
            if (group.servicesByNamespace.isEmpty() && group.slices.isEmpty()) {
                groups.remove(name);
            }
        }
        feed.publish(changes);
    }

    /** Equal names in different namespaces are different services, so only the oldest is imported. */
    private static Optional<ServiceSettings> choose(Group group, Name name, Set<String> problems) {
        List<ServiceSettings> services = group.servicesByNamespace.values().stream()
                .map(service -> completed(service, group))
                .toList();
        services.forEach(service -> service.problem()
                .ifPresent(problem ->
                        problems.add((service.isValid() ? "" : "skipped ") + describe(service) + ": " + problem)));
        List<ServiceSettings> candidates = services.stream()
                .filter(service -> service.isValid() && service.mapping().isPresent())
                .sorted(Comparator.comparing(ServiceSettings::created).thenComparing(ServiceSettings::namespace))
                .toList();
        candidates.stream()
                .skip(1)
                .forEach(service -> problems.add("skipped " + describe(service) + ": " + describe(candidates.get(0))
                        + " has the same name in " + name.namespace() + "; omit --into, or ignore one of them"));
        return candidates.stream().findFirst();
    }

    private static ServiceSettings completed(ServiceSettings service, Group group) {
        Optional<Entry> lastGood = group.lastGood.filter(
                copy -> copy.metadata(ImportMetadata.NAMESPACE).equals(Optional.of(service.namespace())));
        if (!service.isUnclear() || lastGood.isEmpty()) {
            return service;
        }
        Entry copy = lastGood.get();
        Map<String, String> metadata = new HashMap<>(copy.instance().metadata());
        protocolMetadata(copy.metadata(APP_PROTOCOL).orElse("")).forEach(metadata::remove);
        return service.completedBy(copy.tags(), mainPort(service, group, copy.instance()), metadata);
    }

    /** Finds the name of a copy's main port. The number decides if the name is unknown, or the port has been renamed. */
    private static String mainPort(ServiceSettings service, Group group, Instance copy) {
        List<Map.Entry<String, Integer>> ports = group.slices.values().stream()
                .filter(slice -> slice.namespace().equals(service.namespace()))
                .flatMap(slice -> slice.backends().stream().limit(1))
                .flatMap(backend -> backend.ports().entrySet().stream())
                .filter(port -> !copy.namedPorts().containsKey(port.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .toList();
        Optional<String> known =
                group.publishedService.flatMap(ServiceSettings::mapping).map(Mapping::mainPort);
        return known.filter(
                        name -> ports.stream().anyMatch(port -> port.getKey().equals(name)))
                .or(() -> ports.stream()
                        .filter(port -> port.getValue() == copy.port())
                        .map(Map.Entry::getKey)
                        .findFirst())
                .or(() -> known)
                .orElse(service.mapping().orElseThrow().mainPort());
    }

    private static String describe(ServiceSettings service) {
        return "Service " + service.namespace() + "/" + service.name();
    }

    /** A pod can be in two slices for a moment, and is in one for each address family. */
    private static Map<Address, Backend> backends(Group group, ServiceSettings service, Set<String> problems) {
        Mapping mapping = service.mapping().orElseThrow();
        List<Slice> slices = group.slices.values().stream()
                .filter(slice -> slice.namespace().equals(service.namespace())
                        && !slice.backends().isEmpty())
                .toList();
        String family = mapping.families().stream()
                .filter(each -> slices.stream().anyMatch(slice -> slice.family().equals(each)))
                .findFirst()
                .orElse("");
        Map<Address, Backend> backends = new HashMap<>();
        for (Slice slice : slices) {
            for (Backend backend : slice.family().equals(family) ? slice.backends() : List.<Backend>of()) {
                Integer port = backend.ports().get(mapping.mainPort());
                if (port == null) {
                    problems.add("skipped the endpoints of " + describe(service) + " that lack its main port '"
                            + mapping.mainPort() + "'");
                } else {
                    backends.merge(
                            new Address(backend.address(), port), backend, BinaryOperator.minBy(Backend.LIVE_FIRST));
                }
            }
        }
        return backends;
    }

    /** The id is the default one, so a pod that also registers itself is not listed twice. */
    private static Instance instance(Name name, Address address) {
        return Instance.of(new ServiceName(name.service()), new HostPort(Host.parse(address.host()), address.port()));
    }

    private static Entry entry(Instance instance, ServiceSettings service, Backend backend) {
        Mapping mapping = service.mapping().orElseThrow();
        Map<String, Integer> ports = new HashMap<>(backend.ports());
        ports.remove(mapping.mainPort());
        Map<String, String> metadata = new HashMap<>(Map.of(ImportMetadata.NAMESPACE, service.namespace()));
        if (!backend.pod().isEmpty()) {
            metadata.put(POD, backend.pod());
        }
        Map<String, String> protocols = new HashMap<>(backend.protocols());
        protocols.putAll(mapping.protocols());
        Optional.ofNullable(protocols.get(mapping.mainPort())).ifPresent(name -> metadata.put(APP_PROTOCOL, name));
        Map<String, String> main = protocolMetadata(protocols.getOrDefault(mapping.mainPort(), ""));
        // The router prefers the named ports http and grpc, and would apply the metadata to them too.
        boolean fitsRoutedPorts = (!ports.containsKey("http")
                        || protocolMetadata(protocols.getOrDefault("http", "")).equals(main))
                && (!ports.containsKey("grpc")
                        || protocolMetadata(protocols.getOrDefault("grpc", "")).containsKey(SECURE)
                                == main.containsKey(SECURE));
        if (fitsRoutedPorts) {
            metadata.putAll(main);
        } else if (main.containsKey(SECURE)) {
            ports.putIfAbsent(SECURE, instance.port());
        }
        metadata.putAll(mapping.metadata());
        return new Entry(
                instance.withNamedPorts(ports)
                        .withLocality(new Locality(
                                Optional.of(backend.node()), Optional.of(backend.zone()), Optional.empty()))
                        .withMetadata(metadata)
                        .withStatus(backend.status()),
                mapping.tags());
    }

    private static Map<String, String> protocolMetadata(String appProtocol) {
        return switch (appProtocol.toLowerCase(Locale.ROOT)) {
            case "https", "kubernetes.io/wss" -> Map.of(SECURE, "true");
            case "kubernetes.io/h2c", "h2c", "http2", "grpc" -> Map.of("protocol", "h2");
            case "h2", "grpcs" -> Map.of("protocol", "h2", SECURE, "true");
            default -> Map.of();
        };
    }
}
