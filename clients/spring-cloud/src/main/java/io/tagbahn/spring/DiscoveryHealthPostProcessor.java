// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicator;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;

/**
 * Makes Spring Cloud's discovery health indicator read Tagbahn's services from memory. It would otherwise call the
 * registry on every check, so that an outage would fail the probes of every application.
 */
final class DiscoveryHealthPostProcessor implements BeanPostProcessor {

    private final BeanFactory beans;

    DiscoveryHealthPostProcessor(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean.getClass() != DiscoveryClientHealthIndicator.class) {
            return bean;
        }
        return new DiscoveryClientHealthIndicator(
                new Clients(), beans.getBean(DiscoveryClientHealthIndicatorProperties.class));
    }

    /** Provides the application's discovery clients, with {@link KnownServices} in place of Tagbahn's. */
    private final class Clients implements ObjectProvider<DiscoveryClient> {
        @Override
        public DiscoveryClient getObject() {
            List<DiscoveryClient> clients =
                    new ArrayList<>(TagbahnDiscoveryClient.others(beans.getBeanProvider(DiscoveryClient.class)));
            clients.add(new KnownServices(beans.getBean(WatchedServices.class)));
            return new CompositeDiscoveryClient(clients);
        }
    }

    private record KnownServices(WatchedServices services) implements DiscoveryClient {
        @Override
        public String description() {
            return "Tagbahn";
        }

        @Override
        public List<String> getServices() {
            return services.knownIds();
        }

        @Override
        public List<ServiceInstance> getInstances(String serviceId) {
            return services.instances(serviceId);
        }
    }
}
