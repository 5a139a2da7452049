// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.tracing.Tracer;
import io.tagbahn.client.CallConfig;
import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.NodesConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.client.TokenSource;
import io.tagbahn.client.TraceSource;
import io.tagbahn.model.Secrets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Configures a {@link RegistryClient} from {@link TagbahnProperties}, unless the application defines its own. */
@AutoConfiguration
@ConditionalOnProperty(name = "tagbahn.enabled", matchIfMissing = true)
@EnableConfigurationProperties(TagbahnProperties.class)
public class TagbahnAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    RegistryClient tagbahnRegistryClient(
            TagbahnProperties properties, Environment environment, ObjectProvider<TraceSource> trace) {
        RegistryClientConfig config = config(properties, environment.getProperty("spring.application.name"))
                .withTrace(trace.getIfAvailable(() -> TraceSource.NONE));
        // The bound properties do not tell "false" from the default.
        boolean isTlsOff = !properties.tls().wanted()
                && Binder.get(environment)
                        .bind("tagbahn.tls.enabled", Boolean.class)
                        .isBound();
        return RegistryClient.connect(isTlsOff ? config.withTls(false) : config);
    }

    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor tagbahnPlainDecimals() {
        return PlainDecimals::new;
    }

    /** Hides tokens from the endpoints env and configprops, even if they are configured to show values. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(SanitizingFunction.class)
    static class Sanitized {
        @Bean
        SanitizingFunction tagbahnTokenSanitizer() {
            return data -> {
                String text = String.valueOf(data.getValue());
                return Secrets.redact(text).equals(text) ? data : data.withValue(SanitizableData.SANITIZED_VALUE);
            };
        }
    }

    /** Propagates traces to the registry if Micrometer Tracing is present. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Tracer.class)
    static class Traced {
        @Bean
        @ConditionalOnMissingBean(TraceSource.class)
        CurrentSpan tagbahnTraceSource(ObjectProvider<Tracer> tracers) {
            return new CurrentSpan(tracers);
        }
    }

    /** Follows changes to the properties if Spring Cloud can refresh them. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EnvironmentChangeEvent.class)
    static class Refreshed {
        @Bean
        RegistrationRefresh tagbahnRegistrationRefresh(
                Environment environment, ObjectProvider<TagbahnAutoRegistration> registration) {
            return new RegistrationRefresh(environment, registration);
        }
    }

    /** Publishes meters if Micrometer is present. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metered {
        @Bean
        BeanMetrics tagbahnMetrics(ListableBeanFactory beans) {
            return new BeanMetrics(beans);
        }
    }

    static RegistryClientConfig config(TagbahnProperties properties, @Nullable String applicationName) {
        RegistryClientConfig config = RegistryClientConfig.defaults()
                .withRegistries(properties.registries().toArray(String[]::new))
                .withFallback(properties.fallback())
                .withCall(CallConfig.defaults().withReadTimeout(properties.readTimeout()))
                .withNodes(NodesConfig.defaults().withHere(RegistrationSource.locality(properties.locality())))
                .withLease(LeaseConfig.defaults()
                        .withDuration(properties.registration().lease())
                        .withCloseTimeout(properties.registration().closeTimeout())
                        .withStandby(properties.registration().standby()));
        if (properties.namespace() != null) {
            config = config.withNamespace(properties.namespace());
        }
        Optional<String> caller = Optional.ofNullable(properties.caller())
                .or(() -> Optional.ofNullable(properties.registration().serviceName()))
                .or(() -> Optional.ofNullable(applicationName));
        if (caller.isPresent() && !caller.get().isBlank()) {
            config = config.withCaller(caller.get());
        }
        if (properties.token() != null) {
            config = config.withToken(properties.token());
        } else if (properties.tokenFile() != null) {
            config = config.withToken(TokenSource.file(properties.tokenFile()));
        }
        TagbahnProperties.Tls tls = properties.tls();
        return tls.wanted()
                ? config.withTls(new TlsConfig(
                        Optional.ofNullable(tls.authorities()),
                        Optional.ofNullable(tls.certificate()),
                        Optional.ofNullable(tls.key())))
                : config;
    }
}
