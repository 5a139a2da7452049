// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.spring;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * A shop that registers automatically because the library is on its class path. {@code provider.yml} sets its name and
 * tags.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@RestController
public class Provider {

    private final Environment environment;

    Provider(Environment environment) {
        this.environment = environment;
    }

    @GetMapping("/books/{title}")
    String book(@PathVariable("title") String title) {
        int port = environment.getRequiredProperty("local.server.port", Integer.class);
        return title + " is sold at port " + port;
    }

    static ConfigurableApplicationContext start(String... arguments) {
        return new SpringApplicationBuilder(Provider.class)
                .properties("spring.config.name=provider")
                .run(arguments);
    }

    /** Runs until SIGTERM, then shuts down gracefully. */
    public static void main(String[] arguments) {
        start(arguments);
    }
}
