// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.HostRetention;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.semantics.HostQuery;
import java.util.Random;

/** Creates callers with the default configuration that run on the test's thread. */
public final class VirtualTimeCallers {

    private static final CallerConfig CONFIG = CallerConfig.defaults();

    private VirtualTimeCallers() {}

    public static Caller of(SteppedTimer timer, RegistryClient registry, CallTarget target) {
        return start(
                timer,
                new RegistryFeed(
                        registry,
                        target,
                        HostRetention.Policy.CALLS,
                        CONFIG.spread().keepWhenEmpty()),
                target);
    }

    public static Caller of(SteppedTimer timer, SemanticCopy copy, HostQuery query) {
        return start(timer, new CopyFeed(copy, query, CONFIG.spread().keepWhenEmpty()), RegistryFeed.targetOf(query));
    }

    private static Caller start(SteppedTimer timer, HostFeed feed, CallTarget target) {
        return Caller.started(
                feed, target, CONFIG, FailureKind::of, CallListener.NONE, timer, timer, () -> {}, timer, new Random(1));
    }
}
