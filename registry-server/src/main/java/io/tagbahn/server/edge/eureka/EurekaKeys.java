// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.server.protocol.NamedChecks;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metadata keys that hold the fields which only Eureka has. A key is {@code eureka.} and the field's name. */
final class EurekaKeys {

    static final String PREFIX = "eureka.";

    /** The optional text fields, which are returned as they were registered. */
    static final List<String> TEXT_FIELDS = List.of(
            "appGroupName", "asgName", "sid", "homePageUrl", "statusPageUrl", "healthCheckUrl", "secureHealthCheckUrl");

    static final String HOST_NAME = of("hostName");
    static final String IP_ADDRESS = of("ipAddr");
    static final String STATUS = of("status");
    static final String PORT = of("port");
    static final String SECURE_PORT = of("securePort");
    static final String VIP = of("vipAddress");
    static final String SECURE_VIP = of("secureVipAddress");
    static final String COUNTRY = of("countryId");
    static final String RENEWAL_INTERVAL = of("renewalIntervalInSecs");
    static final String LAST_DIRTY = of("lastDirtyTimestamp");

    static final String COORDINATING = of("isCoordinatingDiscoveryServer");

    /** Every instance that registered through this API has this key. */
    static final String DATA_CENTER = of("dataCenterInfo");

    static final String DATA_CENTER_METADATA = DATA_CENTER + ".";

    /** Not data: Java's serializers name the class of an empty map under this key. */
    static final String JAVA_CLASS = "@class";

    private static final Set<String> ALL = Stream.concat(
                    TEXT_FIELDS.stream().map(EurekaKeys::of),
                    Stream.of(
                            HOST_NAME,
                            IP_ADDRESS,
                            STATUS,
                            PORT,
                            SECURE_PORT,
                            VIP,
                            SECURE_VIP,
                            COUNTRY,
                            RENEWAL_INTERVAL,
                            LAST_DIRTY,
                            COORDINATING,
                            DATA_CENTER))
            .collect(Collectors.toUnmodifiableSet());

    private EurekaKeys() {}

    static String of(String field) {
        return PREFIX + field;
    }

    /** Returns true if a key is not part of the metadata that Eureka's clients write and read. */
    static boolean isReserved(String key) {
        return ALL.contains(key) || key.startsWith(DATA_CENTER_METADATA) || NamedChecks.isKey(key);
    }
}
