// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.model.Namespace;
import io.tagbahn.model.Origin.Family;
import io.tagbahn.server.edge.ConsulDirectory;
import io.tagbahn.server.edge.ConsulDirectory.Found;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * The naming scheme of the domain {@code consul}: a lookup such as {@code NAME.service}, and then optional qualifiers such
 * as {@code dc1.dc}. The names of other datacenters, partitions and peers do not exist.
 */
record ConsulNames(ConsulDirectory directory) {

    static final DomainName DOMAIN = DomainName.parse("consul");

    private static final String NODE = "node";
    private static final String DATACENTER = "dc";
    private static final String NAMESPACE = "ns";
    private static final String PARTITION = "ap";
    private static final String PORT = "port";
    private static final Set<String> QUALIFIERS = Set.of(DATACENTER, NAMESPACE, PARTITION, PORT);
    private static final Set<String> KINDS = Set.of(Zone.SERVICE, NODE, Zone.ADDRESS);
    private static final String DEFAULT = "default";

    /** @param labels the labels below the domain; at least one */
    Target locate(List<String> labels) {
        int end = labels.size() - shortQualifiers(labels);
        Optional<String> namespace = labels.size() - end == 2 ? Optional.of(labels.get(end)) : Optional.empty();
        Optional<String> port = Optional.empty();
        for (; end > 0 && QUALIFIERS.contains(DomainName.folded(labels.get(end - 1))); end -= 2) {
            String qualifier = DomainName.folded(labels.get(end - 1));
            if (end == 1) {
                return qualifier.equals(Zone.NAME_SERVER) ? new Target.NameServer() : new Target.Empty();
            }
            String value = labels.get(end - 2);
            if (qualifier.equals(PORT) && port.isEmpty()) {
                port = Optional.of(value);
            } else if (qualifier.equals(NAMESPACE) && namespace.isEmpty()) {
                namespace = Optional.of(value);
            } else if (qualifier.equals(PORT)
                    || qualifier.equals(NAMESPACE)
                    || !value.equalsIgnoreCase(qualifier.equals(DATACENTER) ? directory.datacenter() : DEFAULT)) {
                return new Target.Nonexistent();
            }
        }
        Target target = end == 0 ? new Target.Empty() : lookup(labels.subList(0, end), port);
        String name = DomainName.folded(namespace.orElse(DEFAULT));
        if (name.equals(DEFAULT)) {
            return target;
        }
        return Namespace.isLabel(name) ? target.in(new Namespace(name)) : new Target.Nonexistent();
    }

    /** Counts the final labels of the older form {@code [NAMESPACE.]DATACENTER}. */
    private int shortQualifiers(List<String> labels) {
        String last = labels.get(labels.size() - 1);
        String previous = labels.size() > 1 ? labels.get(labels.size() - 2) : "";
        boolean qualified = last.equalsIgnoreCase(DATACENTER) && previous.equalsIgnoreCase(directory.datacenter());
        if (qualified || !last.equalsIgnoreCase(directory.datacenter())) {
            return 0;
        }
        // A namespace can be named like a kind of lookup, but the lookup takes precedence.
        boolean followsLookup = labels.size() > 2
                && isKind(labels.get(labels.size() - 3))
                && !isKind(previous)
                && !QUALIFIERS.contains(DomainName.folded(previous));
        return followsLookup || previous.equalsIgnoreCase(DEFAULT) ? 2 : 1;
    }

    private static boolean isKind(String label) {
        return label.startsWith("_") || KINDS.contains(DomainName.folded(label));
    }

    private Target lookup(List<String> labels, Optional<String> port) {
        String kind = DomainName.folded(labels.get(labels.size() - 1));
        List<String> rest = labels.subList(0, labels.size() - 1);
        if (kind.equals(Zone.SERVICE)) {
            return rest.isEmpty() ? new Target.Empty() : service(rest, port);
        }
        if (kind.startsWith("_")) {
            return service(labels, port);
        }
        if (port.isPresent()) {
            return new Target.Nonexistent();
        }
        return switch (kind) {
            case NODE -> rest.isEmpty() ? new Target.Empty() : node(String.join(".", rest));
            case Zone.ADDRESS -> rest.isEmpty() ? new Target.Empty() : Zone.address(rest);
            default -> new Target.Nonexistent();
        };
    }

    /** Reads {@code [TAG.]NAME} and {@code _NAME._TAG}, in which the tag {@code tcp} means any. */
    private Target service(List<String> labels, Optional<String> port) {
        String last = labels.get(labels.size() - 1);
        if (last.startsWith("_") && labels.size() == 1) {
            return new Target.Empty();
        }
        if (last.startsWith("_") && labels.size() == 2 && labels.get(0).startsWith("_")) {
            String tag = last.equalsIgnoreCase(Zone.TCP) ? "" : last.substring(1);
            return service(labels.get(0).substring(1), tag, port);
        }
        return service(last, String.join(".", labels.subList(0, labels.size() - 1)), port);
    }

    private Target service(String name, String tag, Optional<String> port) {
        return listed(
                (scoped, family) ->
                        scoped.service(name, Optional.of(tag).filter(text -> !text.isEmpty()), port, family),
                true);
    }

    private Target node(String name) {
        return listed((scoped, family) -> scoped.node(name, family), false);
    }

    private Target listed(BiFunction<ConsulDirectory, Family, CompletionStage<Found>> lookup, boolean hasPorts) {
        return new Target.Instances(
                new Target.Listed(
                        (type, context) -> lookup.apply(directory.in(context), RecordData.familyOf(type)), hasPorts),
                Target.Form.PLAIN,
                "");
    }
}
