// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.consul;

import io.tagbahn.server.callers.ConsulFilter;
import io.tagbahn.server.callers.RecordedQuery;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.service.gateway.ForeignApis;
import io.tagbahn.server.service.gateway.MirroredInstance;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Applies a recorded lookup's tags and filters to the documents that a request would get. */
public record ConsulRules(String datacenter) implements ForeignApis.Rules {

    @Override
    public String metadataPrefix() {
        return ConsulRegistration.PREFIX;
    }

    @Override
    public Predicate<MirroredInstance> selection(RecordedQuery query) {
        RecordedQuery.ConsulName lookup = (RecordedQuery.ConsulName) query;
        ConsulFilter filter = lookup.filter().orElse(ConsulFilter.NONE);
        Predicate<Object> expression = FilterParser.parse(
                filter.expression(), documents(filter, Documents.SAMPLE).get(0));
        return mirrored -> {
            ConsulInstance instance = new ConsulInstance(mirrored);
            return selects(lookup, instance)
                    && (filter.expression().isEmpty()
                            || documents(filter, instance).stream().anyMatch(expression));
        };
    }

    /** Applies everything but the expression, which is costly. Whether a critical instance counts is left to the caller. */
    static boolean selects(RecordedQuery.ConsulName lookup, ConsulInstance instance) {
        ConsulFilter filter = lookup.filter().orElse(ConsulFilter.NONE);
        return lookup.tags().stream().allMatch(instance::hasTag)
                && filter.nodeMeta().stream().allMatch(pair -> Selection.hasNodeMeta(instance, pair))
                && !(filter.passing() && instance.status() == CheckStatus.WARNING);
    }

    private List<Map<String, Object>> documents(ConsulFilter filter, ConsulInstance instance) {
        Documents documents = new Documents(datacenter);
        return switch (filter.document()) {
            case HEALTH -> List.of(documents.healthEntry(instance));
            case CATALOG -> List.of(documents.catalogEntry(instance));
            case CHECK -> documents.checks(instance, instance.listedChecks());
        };
    }
}
