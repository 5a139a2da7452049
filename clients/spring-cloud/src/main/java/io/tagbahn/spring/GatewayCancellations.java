// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import org.springframework.cloud.gateway.filter.GatewayFilterChain;
import org.springframework.cloud.gateway.filter.GlobalFilter;
import org.springframework.cloud.gateway.filter.ReactiveLoadBalancerClientFilter;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/** Gives each request of the WebFlux gateway a {@link Cancellation}. The load balancer's part of a request ends with the response's head. */
final class GatewayCancellations implements GlobalFilter, Ordered {

    @Override
    public int getOrder() {
        return ReactiveLoadBalancerClientFilter.LOAD_BALANCER_CLIENT_FILTER_ORDER - 1;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, GatewayFilterChain chain) {
        Cancellation cancellation = new Cancellation();
        exchange.getAttributes().put(Cancellation.ATTRIBUTE, cancellation);
        return chain.filter(exchange).doOnCancel(cancellation::signal);
    }
}
