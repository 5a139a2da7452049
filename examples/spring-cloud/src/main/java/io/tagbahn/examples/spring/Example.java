// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.examples.spring;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/**
 * Starts two shops and a consumer, which keeps calling after one shop has stopped. Uses the registry at
 * {@code tagbahn.registries}.
 */
public final class Example {

    private static final Logger log = LoggerFactory.getLogger(Example.class);

    private Example() {}

    /** @param arguments properties, such as {@code --tagbahn.registries=10.0.0.1:21300} */
    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext second = Provider.start(arguments);
                ConfigurableApplicationContext consumer = Consumer.start(arguments)) {
            RestClient client = consumer.getBean(RestClient.Builder.class).build();
            try (ConfigurableApplicationContext first = Provider.start(arguments)) {
                log.info("running: {}, {}", first.isRunning(), second.isRunning());
                ask(client, "http://bookshop/books/dracula");
                ask(client, "http://bookshop/books/carmilla");
                ask(client, "http://horror/books/dracula"); // a semantic alias
            }
            ask(client, "http://bookshop/books/dracula");
            ask(client, "http://bookshop/books/carmilla");
        }
    }

    private static void ask(RestClient client, String url) {
        log.info("{} -> {}", url, client.get().uri(url).retrieve().body(String.class));
    }
}
