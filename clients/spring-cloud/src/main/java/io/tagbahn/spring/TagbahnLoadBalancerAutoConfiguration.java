// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/** Configures Spring Cloud LoadBalancer, if present, to use the watched instances. */
@AutoConfiguration(after = TagbahnDiscoveryAutoConfiguration.class)
@ConditionalOnClass(ServiceInstanceListSupplier.class)
@ConditionalOnBean(WatchedServices.class)
@LoadBalancerClients(defaultConfiguration = TagbahnLoadBalancerConfiguration.class)
public class TagbahnLoadBalancerAutoConfiguration {}
