// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.server.service.gateway.ServiceInventory;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Builds the text of one scrape of {@code /metrics/services}. It writes the Prometheus text format directly, because
 * the library would create several objects for each of up to 100,000 series.
 */
final class ServiceSeries {

    static final int SERIES_MAX = 100_000;

    private enum Family {
        CONCEPT_INSTANCES("Available instances that offer a concept or a narrower one."),
        IMPORT_AGE_SECONDS("Time since an import last confirmed its copies."),
        SERVICE_INSTANCES("Instances of a service, by status."),
        SERVICE_LOST("1 for an hour after the lease of a service's last instance expired."),
        SERVICE_SERIES_INCOMPLETE("1 if the counts of a namespace may lack instances, because nodes did not respond."),
        SERVICE_SERIES_OMITTED("Series that were left out because of the limit on one scrape.");

        private final String metric = "tagbahn_" + name().toLowerCase(Locale.ROOT);
        private final String help;

        Family(String help) {
            this.help = help;
        }
    }

    private final Map<Family, StringBuilder> texts = new EnumMap<>(Family.class);
    private int series;
    private int omitted;

    /** Adds the series of a namespace. At the limit, those of healthy services are the first to be left out. */
    void add(ServiceInventory inventory) {
        String namespace = label("namespace", inventory.namespace().name());
        add(
                Family.SERVICE_SERIES_INCOMPLETE,
                namespace,
                inventory.degradedReason() == DegradedReason.INCOMPLETE ? 1 : 0);
        Map<String, Integer> byConcept = new TreeMap<>();
        inventory
                .instancesByConcept()
                .forEach((concept, count) -> byConcept.put(inventory.concepts().nameOf(concept), count));
        byConcept.forEach(
                (name, count) -> add(Family.CONCEPT_INSTANCES, namespace + "," + label("concept", name), count));
        inventory
                .importAges()
                .forEach((name, age) ->
                        add(Family.IMPORT_AGE_SECONDS, namespace + "," + label("import", name), age.toSeconds()));
        inventory.services().stream()
                .sorted(Comparator.comparing(ServiceSummary::health).thenComparing(ServiceSummary::name))
                .forEach(service -> add(inventory.namespace(), service));
    }

    /** Adds the series of one service. */
    void add(Namespace namespace, ServiceSummary service) {
        String labels = label("namespace", namespace.name()) + "," + label("service", service.name());
        InstanceCounts counts = service.counts();
        if (service.lost().isPresent()) {
            add(Family.SERVICE_LOST, labels, 1);
        }
        add(Family.SERVICE_INSTANCES, labels + ",status=\"up\"", counts.up());
        add(Family.SERVICE_INSTANCES, labels + ",status=\"failing\"", counts.failing());
        add(Family.SERVICE_INSTANCES, labels + ",status=\"draining\"", counts.draining());
        add(Family.SERVICE_INSTANCES, labels + ",status=\"out_of_service\"", counts.outOfService());
    }

    private void add(Family family, String labels, long value) {
        if (series == SERIES_MAX) {
            omitted++;
            return;
        }
        series++;
        text(family)
                .append(family.metric)
                .append('{')
                .append(labels)
                .append("} ")
                .append(value)
                .append('\n');
    }

    private StringBuilder text(Family family) {
        return texts.computeIfAbsent(family, first -> new StringBuilder());
    }

    private static String label(String name, String value) {
        String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        return name + "=\"" + escaped + '"';
    }

    /** Ends the scrape and returns its text. */
    String finish() {
        text(Family.SERVICE_SERIES_OMITTED).append(Family.SERVICE_SERIES_OMITTED.metric + " " + omitted + "\n");
        StringBuilder all = new StringBuilder();
        for (Family family : Family.values()) {
            all.append("# HELP " + family.metric + " " + family.help + "\n# TYPE " + family.metric + " gauge\n")
                    .append(text(family));
        }
        return all.toString();
    }
}
