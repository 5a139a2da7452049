// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.metrics;

import io.tagbahn.model.CallerRow;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.server.census.ServiceInventory;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Builds the text of one scrape of {@code /metrics/services}. It writes the Prometheus text format directly, because
 * the library would create several objects for each of up to 100,000 series.
 */
final class ServiceSeries {

    static final int SERIES_MAX = 100_000;

    /** The most queries, and the most services, with unmet callers in one namespace. Callers choose the queries. */
    static final int UNMET_MAX = 1_000;

    private enum Family {
        CONCEPT_INSTANCES("Available instances that offer a concept or a narrower one."),
        CONCEPT_UNAVAILABLE("1 if no instance that can take calls offers one of the narrowest concepts of a service."),
        IMPORT_AGE_SECONDS("Time since an import last confirmed its copies."),
        SERVICE_INSTANCES("Instances of a service, by status."),
        SERVICE_LOST("1 for an hour after the lease of a service's last instance expired."),
        SERVICE_SERIES_INCOMPLETE("1 if the counts of a namespace may lack instances, because nodes did not respond."),
        SERVICE_SERIES_OMITTED("Series that were left out because of the limit on one scrape."),
        SERVICE_UNMET_CALLERS("Callers whose queries found a service, and now find no instance."),
        SERVICE_ZERO_WEIGHT_INSTANCES("Instances of a service that are up and have weight 0, if there are any."),
        UNMET_CALLERS("Callers whose query has found instances before, and now finds none.");

        private final String metric = "tagbahn_" + name().toLowerCase(Locale.ROOT);
        private final String help;

        Family(String help) {
            this.help = help;
        }
    }

    /** The series that an alert fires on, or that qualify the others. */
    private final Map<Family, StringBuilder> alarming = new EnumMap<>(Family.class);

    /** The other series, which make room for alarming ones at the limit. */
    private final Map<Family, StringBuilder> ordinary = new EnumMap<>(Family.class);

    private int series;
    private int omitted;

    /** Adds the series of a namespace. */
    void add(ServiceInventory inventory) {
        String namespace = label("namespace", inventory.namespace().name());
        boolean isIncomplete = inventory.degradedReason() == DegradedReason.INCOMPLETE;
        add(Family.SERVICE_SERIES_INCOMPLETE, namespace, isIncomplete ? 1 : 0, true);
        Map<String, Integer> byConcept = new TreeMap<>();
        inventory
                .instancesByConcept()
                .forEach((concept, count) -> byConcept.put(inventory.concepts().nameOf(concept), count));
        byConcept.forEach((name, count) ->
                add(Family.CONCEPT_INSTANCES, namespace + "," + label("concept", name), count, count == 0));
        inventory
                .importAges()
                .forEach((name, age) ->
                        add(Family.IMPORT_AGE_SECONDS, namespace + "," + label("import", name), age.toSeconds(), true));
        inventory.services().stream()
                .sorted(Comparator.comparing(ServiceSummary::health).thenComparing(ServiceSummary::name))
                .forEach(service -> {
                    add(inventory.namespace(), service);
                    addUnavailableConcepts(inventory, service);
                });
    }

    /** Broader concepts are left out, because they would only repeat the cause. */
    private void addUnavailableConcepts(ServiceInventory inventory, ServiceSummary service) {
        if (service.counts().callable() > 0) {
            return;
        }
        for (Iri concept : inventory.narrowestConceptsOf(service)) {
            if (inventory.isUnavailable(concept)) {
                String labels = String.join(
                        ",",
                        label("namespace", inventory.namespace().name()),
                        label("concept", inventory.concepts().nameOf(concept)),
                        label("service", service.name()),
                        label("cause", cause(service)));
                add(Family.CONCEPT_UNAVAILABLE, labels, 1, true);
            }
        }
    }

    private static String cause(ServiceSummary service) {
        if (service.lost().isPresent()) {
            return "lost";
        }
        if (service.counts().failing() > 0) {
            return "failing";
        }
        if (service.counts().zeroWeight() > 0) {
            return "zero_weight";
        }
        return service.counts().draining() > 0 ? "draining" : "out_of_service";
    }

    /** Counts the callers of the unmet rows of a namespace, by query and by service. */
    void addUnmet(Namespace namespace, List<CallerRow> rows) {
        addCallers(Family.UNMET_CALLERS, namespace, "query", rows, row -> List.of(row.query()));
        addCallers(Family.SERVICE_UNMET_CALLERS, namespace, "service", rows, CallerRow::unavailableServices);
    }

    private void addCallers(
            Family family,
            Namespace namespace,
            String label,
            List<CallerRow> rows,
            Function<CallerRow, List<String>> values) {
        Map<String, Set<String>> callers = new TreeMap<>();
        rows.forEach(row -> values.apply(row)
                .forEach(value ->
                        callers.computeIfAbsent(value, first -> new HashSet<>()).add(row.caller())));
        omitted += Math.max(0, callers.size() - UNMET_MAX);
        callers.entrySet().stream()
                .sorted(Comparator.comparingInt(each -> -each.getValue().size()))
                .limit(UNMET_MAX)
                .forEach(each -> add(
                        family,
                        label("namespace", namespace.name()) + "," + label(label, each.getKey()),
                        each.getValue().size(),
                        true));
    }

    /** Adds the series of one service. */
    void add(Namespace namespace, ServiceSummary service) {
        String labels = label("namespace", namespace.name()) + "," + label("service", service.name());
        InstanceCounts counts = service.counts();
        if (service.lost().isPresent()) {
            add(Family.SERVICE_LOST, labels, 1, true);
        }
        if (counts.zeroWeight() > 0) {
            add(Family.SERVICE_ZERO_WEIGHT_INSTANCES, labels, counts.zeroWeight(), true);
        }
        add(Family.SERVICE_INSTANCES, labels + ",status=\"up\"", counts.up(), false);
        add(Family.SERVICE_INSTANCES, labels + ",status=\"failing\"", counts.failing(), counts.failing() > 0);
        add(Family.SERVICE_INSTANCES, labels + ",status=\"draining\"", counts.draining(), false);
        add(Family.SERVICE_INSTANCES, labels + ",status=\"out_of_service\"", counts.outOfService(), false);
    }

    private void add(Family family, String labels, long value, boolean isAlarming) {
        if (series < SERIES_MAX) {
            series++;
        } else {
            omitted++;
            if (!isAlarming || !(dropLast(Family.SERVICE_INSTANCES) || dropLast(Family.CONCEPT_INSTANCES))) {
                return;
            }
        }
        text(isAlarming ? alarming : ordinary, family)
                .append(family.metric)
                .append('{')
                .append(labels)
                .append("} ")
                .append(value)
                .append('\n');
    }

    /** Drops the last ordinary series of a family. Returns false if there is none. */
    private boolean dropLast(Family family) {
        StringBuilder text = text(ordinary, family);
        if (text.isEmpty()) {
            return false;
        }
        text.setLength(text.lastIndexOf("\n", text.length() - 2) + 1);
        return true;
    }

    private static StringBuilder text(Map<Family, StringBuilder> texts, Family family) {
        return texts.computeIfAbsent(family, first -> new StringBuilder());
    }

    private static String label(String name, String value) {
        String escaped = value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
        return name + "=\"" + escaped + '"';
    }

    /** Ends the scrape and returns its text. */
    String finish() {
        text(alarming, Family.SERVICE_SERIES_OMITTED)
                .append(Family.SERVICE_SERIES_OMITTED.metric + " " + omitted + "\n");
        StringBuilder all = new StringBuilder();
        for (Family family : Family.values()) {
            all.append("# HELP " + family.metric + " " + family.help + "\n# TYPE " + family.metric + " gauge\n")
                    .append(text(alarming, family))
                    .append(text(ordinary, family));
        }
        return all.toString();
    }
}
