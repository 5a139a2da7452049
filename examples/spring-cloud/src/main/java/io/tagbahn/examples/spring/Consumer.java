// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.spring;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;

/** Calls the shops by name and by a semantic alias, which {@code consumer.yml} defines. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class Consumer {

    @Bean
    @LoadBalanced
    RestClient.Builder balanced() {
        return RestClient.builder();
    }

    static ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(Consumer.class)
                .web(WebApplicationType.NONE)
                .properties("spring.config.name=consumer")
                .run(arguments);
    }
}
