// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;

/**
 * Provides the load-balancing policy {@value #POLICY}, which gRPC finds on the class path. It connects to every instance,
 * and gives each connected instance its weight's share of the calls. gRPC's own {@code round_robin} ignores weights.
 *
 * <pre>{@code
 * Grpc.newChannelBuilder("tagbahn:///cards", credentials).defaultLoadBalancingPolicy("tagbahn_weighted")
 * }</pre>
 *
 * <p>It calls the backups of a {@link TagbahnSelection} while it cannot connect to any better instance.
 *
 * <p>The policy has no settings. It does not use gRPC's client-side health checks, so let the registry check the instances.
 */
public final class WeightedLoadBalancerProvider extends LoadBalancerProvider {

    /** The name of the policy, for {@code defaultLoadBalancingPolicy} or a service config. */
    public static final String POLICY = "tagbahn_weighted";

    /** Called by gRPC's service loader. */
    public WeightedLoadBalancerProvider() {}

    @Override
    public boolean isAvailable() {
        return true;
    }

    @Override
    public int getPriority() {
        return 5; // gRPC's default
    }

    @Override
    public String getPolicyName() {
        return POLICY;
    }

    @Override
    public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
        return new WeightedLoadBalancer(helper);
    }
}
