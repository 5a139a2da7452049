// SPDX-License-Identifier: Apache-2.0
package org.example.cards;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** A payment service whose checkout calls whichever service offers the concept {@code payment}. */
@SpringBootApplication
@RestController
public class Cards {

    private final WebClient http;

    Cards(LoadBalancedExchangeFilterFunction balancer) {
        this.http = WebClient.builder().filter(balancer).build();
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Cards.class, arguments);
    }

    @GetMapping("/pay")
    String pay() {
        return "paid by card";
    }

    @GetMapping("/checkout")
    Mono<String> checkout() {
        return http.get().uri("http://payment/pay").retrieve().bodyToMono(String.class);
    }
}
