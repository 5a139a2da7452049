// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.resilience.WeightedChoice;
import io.tagbahn.model.Instance;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.WeightedServiceInstanceListSupplier;
import reactor.core.publisher.Flux;

/**
 * Narrows a list whose weights differ to the instance whose turn it is, so that Spring's round robin follows the weights.
 * It comes after all other suppliers, such as those for zones and retries. Spring's own weighted supplier would build a
 * list as long as the sum of the weights for every request.
 */
final class ChosenByWeight extends DelegatingServiceInstanceListSupplier {

    private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextLong());

    ChosenByWeight(ServiceInstanceListSupplier candidates) {
        super(candidates);
    }

    /** Returns false if a chain of suppliers applies the weights itself. */
    static boolean isNeededFor(ServiceInstanceListSupplier supplier) {
        return !(supplier instanceof WeightedServiceInstanceListSupplier)
                && (!(supplier instanceof DelegatingServiceInstanceListSupplier outer)
                        || isNeededFor(outer.getDelegate()));
    }

    @Override
    public Flux<List<ServiceInstance>> get() {
        return getDelegate().get().map(this::narrow);
    }

    @Override
    @SuppressWarnings("rawtypes") // as in Spring's interface
    public Flux<List<ServiceInstance>> get(Request request) {
        return getDelegate().get(request).map(this::narrow);
    }

    private List<ServiceInstance> narrow(List<ServiceInstance> instances) {
        if (instances.stream().allMatch(instance -> weightOf(instance) == weightOf(instances.get(0)))) {
            return instances;
        }
        return List.of(new WeightedChoice<>(instances, ChosenByWeight::weightOf).at(turn.getAndIncrement()));
    }

    private static int weightOf(ServiceInstance instance) {
        return instance instanceof TagbahnServiceInstance registered
                ? registered.instance().weight()
                : Instance.WEIGHT_DEFAULT;
    }
}
