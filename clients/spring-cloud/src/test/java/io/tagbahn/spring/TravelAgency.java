// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.ProviderRow;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.ClassPathResource;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;
import reactor.core.publisher.Mono;

/** The application of the guide to selecting providers in Spring. Compiled for both Spring Boot 3 and 4. */
final class TravelAgency {

    static final String TRAVEL = "https://travel.example/ns#";

    private final SparqlSelector best = query("best.rq");
    private final SparqlSelector all = query("all.rq");
    private final SemanticCopy copy;
    private final HttpCaller suppliers;
    private final RestClient client;
    private final WebClient webClient;

    interface Quotes {
        @GetExchange("/quote")
        ResponseEntity<String> quote(@RequestAttribute(TagbahnCalls.SELECTOR) SparqlSelector selector);
    }

    @Configuration(proxyBeanMethods = false)
    static class Beans {
        @Bean
        SemanticCopy copy(RegistryClient registry) {
            return SemanticCopy.of(registry, Reasoning.rdfs().withTags());
        }

        @Bean
        Caller caller(SemanticCopy copy) throws IOException {
            return Caller.of(copy, query("best.rq"), CallerConfig.defaults().withTimeout(Duration.ofSeconds(5)));
        }

        @Bean
        HttpCaller suppliers(Caller caller) throws InterruptedException {
            caller.awaitReady(Duration.ofSeconds(30));
            return HttpCaller.of(caller);
        }
    }

    TravelAgency(SemanticCopy copy, HttpCaller suppliers) throws IOException {
        this.copy = copy;
        this.suppliers = suppliers;
        client = RestClient.builder()
                .requestFactory(TagbahnRequestFactory.of(suppliers))
                .build();
        webClient = WebClient.builder()
                .clientConnector(TagbahnConnector.of(suppliers))
                .build();
    }

    static SparqlSelector query(String name) throws IOException {
        return SparqlSelector.parse(name, new ClassPathResource("travel/" + name).getContentAsByteArray());
    }

    String quote(String region, int party) {
        SparqlSelector selector = best.with("region", new Iri(TRAVEL + region)).with("party", party);
        ResponseEntity<String> quote = client.get()
                .uri("http://suppliers/quote")
                .attribute(TagbahnCalls.SELECTOR, selector)
                .retrieve()
                .toEntity(String.class);
        Map<String, String> row = TagbahnCalls.rowOf(quote.getHeaders());
        return quote.getBody() + " from " + row.get("name") + ", fee " + row.get("fee");
    }

    List<Map<String, String>> offers(String region, int party) {
        SparqlSelector selector = all.with("region", new Iri(TRAVEL + region)).with("party", party);
        return copy.select(selector).rows().stream().map(ProviderRow::texts).toList();
    }

    ResponseEntity<String> book(String region, int party, String provider, String booking) {
        SparqlSelector selector = best.with("region", new Iri(TRAVEL + region)).with("party", party);
        return client.post()
                .uri("http://suppliers/book")
                .attribute(TagbahnCalls.SELECTOR, selector.with("provider", new Iri(provider)))
                .body(booking)
                .retrieve()
                .toEntity(String.class);
    }

    Mono<Map<String, String>> rowWithWebClient(SparqlSelector selector) {
        return webClient
                .get()
                .uri("http://suppliers/quote")
                .attribute(TagbahnCalls.SELECTOR, selector)
                .retrieve()
                .toEntity(String.class)
                .map(quote -> TagbahnCalls.rowOf(quote.getHeaders()));
    }

    ResponseEntity<String> quoteWithInterface(SparqlSelector selector) {
        Quotes quotes = HttpServiceProxyFactory.builderFor(RestClientAdapter.create(client))
                .build()
                .createClient(Quotes.class);
        return quotes.quote(selector);
    }

    ResponseEntity<String> quoteWithRestTemplate(SparqlSelector selector) {
        RestTemplate template = new RestTemplate(TagbahnRequestFactory.of(suppliers));
        template.getClientHttpRequestInitializers()
                .add(request -> request.getAttributes().put(TagbahnCalls.SELECTOR, selector));
        return template.getForEntity("http://suppliers/quote", String.class);
    }
}
