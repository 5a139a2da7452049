// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.calls.CallListener;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.calls.TestCallers;
import io.tagbahn.client.internal.hosts.HostRetention;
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
                        registry.engine(),
                        target,
                        HostRetention.Policy.CALLS,
                        CONFIG.spread().keepWhenEmpty()),
                target);
    }

    public static Caller of(SteppedTimer timer, SemanticCopy copy, HostQuery query) {
        return start(
                timer,
                new CopyFeed(copy.engine(), query, CONFIG.spread().keepWhenEmpty()),
                RegistryFeed.targetOf(query));
    }

    private static Caller start(SteppedTimer timer, HostFeed feed, CallTarget target) {
        return TestCallers.of(CallerRuntime.started(
                feed,
                target,
                CONFIG,
                FailureKind::of,
                CallListener.NONE,
                timer,
                timer,
                () -> {},
                timer,
                new Random(1)));
    }
}
