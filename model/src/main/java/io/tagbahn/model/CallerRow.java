// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import io.tagbahn.annotation.Internal;
import java.util.List;

/**
 * What one caller has asked for through one interface.
 *
 * @param caller the name that it gave; otherwise the one service at its address, its token or its address
 * @param namespace where it asked
 * @param api {@code thrift}, {@code http}, {@code dns}, {@code consul} or {@code eureka}
 * @param query as {@code tagbahn discover} takes it, or {@link #EVERYTHING}
 * @param services those that the query finds now
 * @param unavailableServices those that it matches but that have no available instance, and those that an unmet query found last
 * @param servicesOmitted the number of names that the two lists lack, because each has at most {@link #SERVICES_MAX}
 * @param unmet whether the caller has found instances before, and has asked since they went or holds a watch
 * @param interactive whether a person asked, with the command line or the console
 * @param monitor whether the caller only observes instances, so that it blocks no change and is never unmet
 * @param infers whether the caller selects hosts with its own reasoner or SPARQL, and reports what it selects
 * @param firstChoice the services of the available provider that a selector has ranked first, or of several if the row stands
 *     for hidden values. Only a listing over HTTP has them.
 * @hidden
 */
@Internal
public record CallerRow(
        String caller,
        Namespace namespace,
        String api,
        String query,
        List<String> services,
        List<String> unavailableServices,
        int servicesOmitted,
        long lastSeenMillis,
        boolean watching,
        boolean unmet,
        boolean interactive,
        boolean monitor,
        boolean infers,
        List<String> firstChoice) {

    /** The query of a whole listing. */
    public static final String EVERYTHING = "*";

    /** The name under which Prometheus is recorded. It is always a monitor. */
    public static final String PROMETHEUS = "prometheus";

    public static final int SERVICES_MAX = 100;

    public CallerRow {
        services = List.copyOf(services);
        unavailableServices = List.copyOf(unavailableServices);
        firstChoice = List.copyOf(firstChoice);
    }
}
