// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.spring.TravelAgency.TRAVEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.calls.HttpCaller;
import io.tagbahn.model.Iri;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import io.tagbahn.spring.TravelAgency.Quotes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.DeferringLoadBalancerInterceptor;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRestClientHttpServiceGroupConfigurer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.web.client.support.RestClientHttpServiceGroupConfigurer;
import org.springframework.web.service.registry.ImportHttpServices;

/** The guide's group of HTTP interfaces, beside Spring Cloud LoadBalancer. Compiled only for Spring Boot 4. */
class HttpServicesOnBoot4Test {

    @Configuration(proxyBeanMethods = false)
    @ImportHttpServices(group = "suppliers", types = Quotes.class)
    static class Services {
        @Bean
        RestClientHttpServiceGroupConfigurer selection(HttpCaller suppliers) {
            return groups -> groups.filterByName("suppliers").forEachClient((_, builder) -> {
                builder.requestFactory(TagbahnRequestFactory.of(suppliers));
                builder.requestInterceptors(all -> all.removeIf(DeferringLoadBalancerInterceptor.class::isInstance));
            });
        }
    }

    @EnableAutoConfiguration
    @Import({TravelAgency.Beans.class, Services.class})
    static class Application {}

    @Test
    void groupWithoutABaseUrlSelectsByTheValuesOfEachCall(@TempDir Path folder) throws IOException {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1, Map.of());
                RegistryClient registry = TestClients.connect(cluster.addresses())) {
            TravelSupplier acme = new TravelSupplier(
                    registry, "acme", ":name 'Acme' ; :partyMax 5 ; :offers [ :region :alps ; :fee 4.5 ]");
            TravelSupplier zoe = new TravelSupplier(
                    registry, "zoe", ":name 'Zoe' ; :partyMax 50 ; :offers [ :region :alps ; :fee 6 ]");
            try (ConfigurableApplicationContext application = Shop.run(
                    Application.class,
                    WebApplicationType.NONE,
                    cluster.addresses(),
                    "none",
                    "--tagbahn.read-timeout=1m")) {
                assertThat(application.getBeansOfType(LoadBalancerRestClientHttpServiceGroupConfigurer.class))
                        .isNotEmpty();
                Quotes quotes = application.getBean(Quotes.class);
                SparqlSelector alps = TravelAgency.query("best.rq").with("region", new Iri(TRAVEL + "alps"));

                ResponseEntity<String> large = quotes.quote(alps.with("party", 6));

                assertThat(large.getBody()).isEqualTo("zoe");
                assertThat(TagbahnCalls.rowOf(large.getHeaders())).containsEntry("fee", "6");
                assertThat(quotes.quote(alps.with("party", 2)).getBody()).isEqualTo("acme");
            } finally {
                acme.kill();
                zoe.kill();
            }
        }
    }
}
