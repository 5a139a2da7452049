// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.dns;

import io.tagbahn.model.Instance;
import io.tagbahn.server.edge.ConsulDirectory;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The naming scheme of the domain {@code consul}. The datacenter's label before the domain is optional. */
record ConsulNames(ConsulDirectory directory) {

    static final DomainName DOMAIN = DomainName.parse("consul");

    private static final String NODE = "node";

    /** @param labels the labels below the domain; at least one */
    Target locate(List<String> labels) {
        int end = labels.size() - (labels.get(labels.size() - 1).equalsIgnoreCase(directory.datacenter()) ? 1 : 0);
        if (end == 0) {
            return new Target.Empty();
        }
        List<String> rest = labels.subList(0, end - 1);
        return switch (DomainName.folded(labels.get(end - 1))) {
            case Zone.SERVICE -> rest.isEmpty() ? new Target.Empty() : service(rest);
            case NODE -> rest.isEmpty() ? new Target.Empty() : node(String.join(".", rest));
            case Zone.ADDRESS -> rest.isEmpty() ? new Target.Empty() : Zone.address(rest);
            case Zone.NAME_SERVER -> rest.isEmpty() ? new Target.NameServer() : new Target.Nonexistent();
            default -> new Target.Nonexistent();
        };
    }

    /** Reads {@code [TAG.]NAME} and {@code _NAME._TAG}, in which the tag {@code tcp} means any. */
    private Target service(List<String> labels) {
        String last = labels.get(labels.size() - 1);
        if (last.startsWith("_") && labels.size() == 1) {
            return new Target.Empty();
        }
        if (last.startsWith("_") && labels.size() == 2 && labels.get(0).startsWith("_")) {
            String tag = last.equalsIgnoreCase(Zone.TCP) ? "" : last.substring(1);
            return service(labels.get(0).substring(1), tag);
        }
        return service(last, String.join(".", labels.subList(0, labels.size() - 1)));
    }

    private Target service(String name, String tag) {
        return listed(() -> directory.service(name, Optional.of(tag).filter(text -> !text.isEmpty())), true);
    }

    private Target node(String name) {
        return listed(() -> directory.node(name), false);
    }

    private static Target listed(Supplier<CompletionStage<Collection<Instance>>> lookup, boolean hasPorts) {
        return new Target.Instances(new Target.Listed(lookup, hasPorts), Target.Form.PLAIN, "");
    }
}
