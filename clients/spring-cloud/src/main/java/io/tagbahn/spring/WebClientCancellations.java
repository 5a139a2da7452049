// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import java.lang.reflect.Method;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.loadbalancer.reactive.ReactorLoadBalancerExchangeFilterFunction;
import org.springframework.cloud.client.loadbalancer.reactive.RetryableLoadBalancerExchangeFilterFunction;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import reactor.core.publisher.Mono;

/** Gives each request of a load-balanced {@code WebClient} a {@link Cancellation}, by wrapping Spring's own filter. */
final class WebClientCancellations implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        boolean isSpringsFilter = bean.getClass() == ReactorLoadBalancerExchangeFilterFunction.class
                || bean.getClass() == RetryableLoadBalancerExchangeFilterFunction.class;
        if (!isSpringsFilter || NativeDetector.inNativeImage()) {
            return bean;
        }
        ExchangeFilterFunction wrapper = wrap((ExchangeFilterFunction) bean);
        // Applications also inject the filter by its class, so the wrapper has to be a subclass.
        ProxyFactory proxy = new ProxyFactory(bean);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice((MethodInterceptor) call -> {
            Method method = ClassUtils.getMethodIfAvailable(
                    ExchangeFilterFunction.class,
                    call.getMethod().getName(),
                    call.getMethod().getParameterTypes());
            return method == null
                    ? call.proceed()
                    : AopUtils.invokeJoinpointUsingReflection(wrapper, method, call.getArguments());
        });
        return proxy.getProxy(bean.getClass().getClassLoader());
    }

    private static ExchangeFilterFunction wrap(ExchangeFilterFunction balancer) {
        return (request, next) -> Mono.defer(() -> {
            Cancellation cancellation = new Cancellation();
            return balancer.filter(
                            ClientRequest.from(request)
                                    .attribute(Cancellation.ATTRIBUTE, cancellation)
                                    .build(),
                            next)
                    .doOnCancel(cancellation::signal);
        });
    }
}
