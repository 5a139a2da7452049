// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceCounts;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServiceSummary;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.ToIntFunction;

/** Searches, sorts and pages service summaries. A cursor holds the last summary of its page, so any node can continue. */
final class ServiceRanking {

    /**
     * Precedes the number of zero-weight instances in a cursor. That number comes after the service name, so that nodes
     * of earlier releases still accept the cursor.
     */
    private static final String ZERO_WEIGHT_SEPARATOR = "\t";

    private static final int LIMIT_DEFAULT = 1_000;
    private static final int LIMIT_MAX = 10_000;

    private static final Comparator<ServiceSummary> BY_NAME = Comparator.comparing(
                    ServiceSummary::name, String.CASE_INSENSITIVE_ORDER)
            .thenComparing(ServiceSummary::name);

    /** A service that is down because it was drained on purpose is less urgent than one that is lost or failing. */
    private static final Comparator<ServiceSummary> BY_HEALTH = Comparator.comparing(ServiceSummary::health)
            .thenComparing(
                    service -> service.counts().total() > 0 && service.counts().failing() == 0);

    private final String search;
    private final Comparator<ServiceSummary> order;
    private final int limit;
    private final Optional<ServiceSummary> after;

    /** @throws InvalidArgument if the query is invalid */
    ServiceRanking(ServicesQuery query) {
        if (query.search().length() > ServiceName.BYTES_MAX) {
            throw new InvalidArgument(
                    "search",
                    "must be at most " + ServiceName.BYTES_MAX + " characters, got "
                            + query.search().length());
        }
        this.search = fold(query.search());
        this.order = order(query.sort());
        this.limit = query.limit().orElse(LIMIT_DEFAULT);
        if (limit < 1 || limit > LIMIT_MAX) {
            throw new InvalidArgument("limit", "must be between 1 and " + LIMIT_MAX + ", got " + limit);
        }
        this.after = query.cursor().map(ServiceRanking::decode);
    }

    /** Upper case, because the lower case of a letter can depend on its neighbours. */
    private static String fold(String text) {
        return text.toUpperCase(Locale.ROOT);
    }

    private static Comparator<ServiceSummary> order(String sort) {
        boolean reversed = sort.startsWith("-");
        Comparator<ServiceSummary> order = switch (sort.substring(reversed ? 1 : 0)) {
            case "health" -> BY_HEALTH;
            case "name" -> BY_NAME;
            case "instances" -> largestFirst(InstanceCounts::total);
            case "up" -> largestFirst(InstanceCounts::up);
            case "failing" -> largestFirst(InstanceCounts::failing);
            case "draining" -> largestFirst(InstanceCounts::draining);
            case "out-of-service" -> largestFirst(InstanceCounts::outOfService);
            default ->
                throw new InvalidArgument(
                        "sort",
                        "must be one of health, name, instances, up, failing, draining, out-of-service, with '-' in front to reverse it, got '"
                                + sort + "'");
        };
        return (reversed ? order.reversed() : order).thenComparing(BY_NAME);
    }

    private static Comparator<ServiceSummary> largestFirst(ToIntFunction<InstanceCounts> count) {
        return Comparator.comparingInt(service -> -count.applyAsInt(service.counts()));
    }

    /** Returns true if the search finds the service of this name. */
    boolean finds(String name) {
        return search.isEmpty() || fold(name).contains(search);
    }

    /** Selects the page with a bounded heap, because there may be as many services as instances. */
    ServicesPage page(List<ServiceSummary> services, DegradedReason degradedReason) {
        PriorityQueue<ServiceSummary> lastFirst = new PriorityQueue<>(order.reversed());
        InstanceCounts sum = InstanceCounts.NONE;
        int total = 0;
        boolean more = false;
        for (ServiceSummary service : services) {
            if (!finds(service.name())) {
                continue;
            }
            total++;
            sum = sum.plus(service.counts());
            if (after.isPresent() && order.compare(service, after.get()) <= 0) {
                continue;
            }
            if (lastFirst.size() == limit) {
                more = true;
                if (order.compare(service, lastFirst.element()) > 0) {
                    continue;
                }
                lastFirst.remove();
            }
            lastFirst.add(service);
        }
        Optional<String> next = more ? Optional.of(encode(lastFirst.element())) : Optional.empty();
        return new ServicesPage(lastFirst.stream().sorted(order).toList(), total, sum, next, degradedReason);
    }

    private static String encode(ServiceSummary last) {
        InstanceCounts counts = last.counts();
        String text = counts.up() + "," + counts.failing() + "," + counts.draining() + "," + counts.outOfService() + ","
                + last.name() + (counts.zeroWeight() == 0 ? "" : ZERO_WEIGHT_SEPARATOR + counts.zeroWeight());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static ServiceSummary decode(String cursor) {
        try {
            String[] parts = new String(Base64.getUrlDecoder().decode(cursor), StandardCharsets.UTF_8).split(",", 5);
            int[] counts =
                    Arrays.stream(parts).limit(4).mapToInt(Integer::parseInt).toArray();
            if (parts.length == 5) {
                String[] tail = parts[4].split(ZERO_WEIGHT_SEPARATOR, 2);
                int zeroWeight = tail.length == 2 ? Integer.parseInt(tail[1]) : 0;
                return new ServiceSummary(
                        tail[0], new InstanceCounts(counts[0], counts[1], counts[2], counts[3], zeroWeight));
            }
        } catch (IllegalArgumentException | InvalidArgument e) {
            throw badCursor();
        }
        throw badCursor();
    }

    private static InvalidArgument badCursor() {
        return new InvalidArgument("cursor", "must be the nextCursor of a previous page of services");
    }
}
