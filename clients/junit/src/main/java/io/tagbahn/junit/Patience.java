// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.junit;

import io.tagbahn.client.CallConfig;
import io.tagbahn.client.InferenceConfig;
import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.RegistryClientConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Timeouts that let a test pass in a cold JVM on a busy machine. */
final class Patience {

    static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** The mode {@code observe} would prevent load shedding too, but a test may rely on quotas. */
    private static final Map<String, String> ADMISSION = Map.of(
            "admission.delay-target", "10s",
            "admission.delay-max", "1m",
            "admission.critical-delay-max", "1m");

    private Patience() {}

    /** Adds to a test's own settings, which win. */
    static Map<String, String> nodeSettings(Map<String, String> own) {
        Map<String, String> all = new HashMap<>(own);
        all.putIfAbsent("cluster.peer-timeout", "20s");
        all.putIfAbsent("sparql.time", "1m");
        // The delays must fit each other, so they are not mixed with those of a test.
        if (own.keySet().stream().noneMatch(key -> key.startsWith("admission."))) {
            all.putAll(ADMISSION);
        }
        return all;
    }

    static RegistryClientConfig clientConfig() {
        return RegistryClientConfig.defaults()
                .withCall(CallConfig.defaults().withReadTimeout(TIMEOUT).withWriteTimeout(TIMEOUT))
                .withLease(LeaseConfig.defaults().withCloseTimeout(TIMEOUT))
                .withInference(
                        InferenceConfig.defaults().withCallTimeout(TIMEOUT).withTimeout(TIMEOUT));
    }
}
