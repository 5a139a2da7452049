// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.Instance;

/**
 * Maps Eureka's instance ids, which are unique only within an application, to the registry's and back.
 *
 * <p>Any service may hold the usual id, {@code service/ID}. The instance then gets the fallback id, which has the form of a
 * default id and is therefore closed to tokens that are limited to other names.
 */
final class EurekaIds {

    private static final String FALLBACK_SUFFIX = "@eureka:0";

    private EurekaIds() {}

    static String usual(String service, String id) {
        return id.endsWith(FALLBACK_SUFFIX) ? fallback(service, id) : service + "/" + id;
    }

    static String fallback(String service, String id) {
        return service + "/" + id.replace("%", "%25").replace("/", "%2F") + FALLBACK_SUFFIX;
    }

    /** Returns the id by which Eureka's clients know an instance that has one of these ids. */
    static String of(Instance instance) {
        String id =
                instance.id().value().substring(instance.serviceName().value().length() + 1);
        return id.endsWith(FALLBACK_SUFFIX)
                ? id.substring(0, id.length() - FALLBACK_SUFFIX.length())
                        .replace("%2F", "/")
                        .replace("%25", "%")
                : id;
    }
}
