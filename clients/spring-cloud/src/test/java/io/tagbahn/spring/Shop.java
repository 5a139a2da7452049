// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.testing.ChildProcess;
import java.util.ArrayList;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Test applications: a provider, its consumer and a gateway. Compiled for both Spring Boot 3 and 4. */
final class Shop {

    static final String MVC_GATEWAY = "--spring.cloud.gateway.server.webmvc.enabled=true";

    /** On Spring Boot 4, this fails if the gateway is on the class path but disabled. */
    private static final String MVC_GATEWAY_FILTERS =
            "org.springframework.cloud.gateway.server.mvc.filter.FilterAutoConfiguration";

    private Shop() {}

    /** Returns its own name. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Provider {
        @Value("${shop.version}")
        private String version = "";

        @GetMapping("/who")
        String who() {
            return version;
        }
    }

    /** Calls the provider by service name. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Consumer {
        @Bean
        @LoadBalanced
        RestClient.Builder balanced() {
            return RestClient.builder();
        }
    }

    /** Creates its own registry client. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class WithOwnClient {
        @Bean
        RegistryClient own(@Value("${tagbahn.registries}") String registries) {
            return RegistryClient.connect(registries);
        }
    }

    static ConfigurableApplicationContext withOwnClient(String registries, String... more) {
        return run(WithOwnClient.class, WebApplicationType.NONE, registries, "none", more);
    }

    static ConfigurableApplicationContext provider(String registries, String version, String... more) {
        return run(Provider.class, WebApplicationType.SERVLET, registries, version, more);
    }

    static ConfigurableApplicationContext consumer(String registries, String... more) {
        return run(Consumer.class, WebApplicationType.NONE, registries, "none", more);
    }

    /** Starts Spring Cloud Gateway, which is also a consumer. */
    static ConfigurableApplicationContext gateway(String registries, String... more) {
        return run(Consumer.class, WebApplicationType.REACTIVE, registries, "none", more);
    }

    /**
     * Runs the provider as a separate process until it is terminated.
     *
     * @param arguments the registry addresses and the application's name
     */
    public static void main(String[] arguments) {
        application(Provider.class, WebApplicationType.SERVLET)
                .properties("tagbahn.registration.drain=1500ms")
                .run(arguments(arguments[0], arguments[1]));
        ChildProcess.ready();
    }

    static ConfigurableApplicationContext run(
            Class<?> application, WebApplicationType type, String registries, String version, String... more) {
        return application(application, type)
                .registerShutdownHook(false)
                .properties("tagbahn.registration.drain=0s")
                .run(arguments(registries, version, more));
    }

    private static SpringApplicationBuilder application(Class<?> application, WebApplicationType type) {
        return new SpringApplicationBuilder(application)
                .web(type)
                .properties("tagbahn.discovery.timeout=" + PATIENCE.toMillis())
                .properties(
                        "spring.cloud.gateway.server.webmvc.enabled=false", "spring.cloud.gateway.mvc.enabled=false")
                .properties("spring.cloud.gateway.server.webflux.enabled=" + (type == WebApplicationType.REACTIVE));
    }

    private static String[] arguments(String registries, String version, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--tagbahn.registries=" + registries,
                "--spring.application.name=shop",
                "--shop.version=" + version,
                "--server.address=127.0.0.1",
                "--server.port=0",
                // The in-process node adds parts of OpenTelemetry, from which Spring Boot creates beans with missing
                // dependencies.
                "--spring.autoconfigure.exclude=org.springframework.boot.actuate.autoconfigure.logging."
                        + "OpenTelemetryLoggingAutoConfiguration"
                        + (List.of(more).contains(MVC_GATEWAY) ? "" : "," + MVC_GATEWAY_FILTERS),
                "--spring.main.banner-mode=off",
                "--spring.jmx.enabled=false"));
        arguments.addAll(List.of(more));
        return arguments.toArray(String[]::new);
    }
}
