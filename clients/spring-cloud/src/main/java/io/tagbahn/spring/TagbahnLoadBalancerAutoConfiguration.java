// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures Spring Cloud LoadBalancer, if present, to use the watched instances. */
@AutoConfiguration(after = TagbahnDiscoveryAutoConfiguration.class)
@ConditionalOnClass(ServiceInstanceListSupplier.class)
@ConditionalOnBean(WatchedServices.class)
@LoadBalancerClients(defaultConfiguration = TagbahnLoadBalancerConfiguration.class)
public class TagbahnLoadBalancerAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.web.reactive.function.client.WebClient")
    static class ForWebClient {
        @Bean
        static WebClientCancellations tagbahnWebClientCancellations() {
            return new WebClientCancellations();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.gateway.filter.GlobalFilter")
    static class ForGateway {
        @Bean
        GatewayCancellations tagbahnGatewayCancellations() {
            return new GatewayCancellations();
        }
    }
}
