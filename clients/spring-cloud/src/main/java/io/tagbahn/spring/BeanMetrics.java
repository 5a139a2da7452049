// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.tagbahn.client.ClientMetrics;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerMetrics;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.beans.factory.ListableBeanFactory;

/** Publishes the meters of every singleton {@link RegistryClient} and {@link Caller} bean, under the bean's name. */
final class BeanMetrics implements MeterBinder, AutoCloseable {

    private final ListableBeanFactory beans;
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();

    BeanMetrics(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Spring Boot calls this after it has created the singletons, so they may depend on the meter registry. */
    @Override
    public void bindTo(MeterRegistry registry) {
        beans.getBeansOfType(RegistryClient.class, false, false).forEach((name, client) -> {
            ClientMetrics metrics = new ClientMetrics(client, name);
            metrics.bindTo(registry);
            closers.add(metrics::close);
        });
        beans.getBeansOfType(Caller.class, false, false).forEach((name, caller) -> {
            CallerMetrics metrics = new CallerMetrics(caller, name);
            metrics.bindTo(registry);
            closers.add(metrics::close);
        });
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
