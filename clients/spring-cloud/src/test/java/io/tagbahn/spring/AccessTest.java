// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.tagbahn.client.OntologyFile;
import io.tagbahn.model.Iri;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.NamespaceInfo;
import io.tagbahn.model.NewToken;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.TokenRequest;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.testing.GuardedRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.context.environment.EnvironmentManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Spring Boot applications with a node that requires tokens and TLS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessTest {

    private GuardedRegistry registry;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        registry = GuardedRegistry.start(folder);
        register("books", "10.0.0.5:8080");
    }

    private void register(String service, String address) {
        registry.operator()
                .register(service, address)
                .registered()
                .toCompletableFuture()
                .join();
    }

    @AfterAll
    void stop() {
        registry.close();
    }

    private String authorities() {
        return "--tagbahn.tls.authorities=" + registry.authority();
    }

    private ConfigurableApplicationContext consumer(String token) {
        return Shop.consumer(
                registry.address(),
                authorities(),
                token,
                "--tagbahn.read-timeout=" + PATIENCE.toMillis(),
                "--tagbahn.discovery.timeout=" + PATIENCE.toMillis());
    }

    @Test
    void applicationIsRegisteredAndCalledWithATokenAndACaFile() {
        String token = "--tagbahn.token=" + registry.tokenFor("shop").token();
        try (ConfigurableApplicationContext provider = Shop.provider(registry.address(), "a", authorities(), token);
                ConfigurableApplicationContext consumer = consumer(token)) {
            assertThat(provider.getBean(TagbahnServiceRegistry.class).kept()).hasSize(1);
            RestClient client = consumer.getBean(RestClient.Builder.class).build();
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(client.get()
                                    .uri("http://shop/who")
                                    .retrieve()
                                    .body(String.class))
                            .isEqualTo("a"));
        }
    }

    @Test
    void aTokenForAnotherServiceIsRefusedUntilItIsReplaced(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("token"), registry.tokenFor("films").token());
        try (ConfigurableApplicationContext consumer = consumer("--tagbahn.token-file=" + file)) {
            DiscoveryClient blocking = consumer.getBean(DiscoveryClient.class);
            assertThatThrownBy(() -> blocking.getInstances("books"))
                    .isInstanceOfSatisfying(
                            Unauthorized.class, e -> assertThat(e.reason()).isEqualTo(Unauthorized.Reason.NOT_ALLOWED));
            assertThatThrownBy(() -> consumer.getBean(ReactiveDiscoveryClient.class)
                            .getInstances("books")
                            .blockLast())
                    .isInstanceOf(Unauthorized.class);

            Files.writeString(file, registry.tokenFor("books").token());
            await().ignoreException(Unauthorized.class)
                    .until(() -> blocking.getInstances("books").size() == 1);
        }
    }

    @Test
    void firstLookupsFindAConceptInAFallbackNamespaceWithATokenForThatConcept(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(
                folder.resolve("media.ttl"),
                "<http://example.org/radio> <http://www.w3.org/2000/01/rdf-schema#subClassOf> <http://example.org/media> .");
        registry.operator().ontologies().put(OntologyFile.read(new Iri("http://example.org/ontology"), file));
        registry.operator().register("news", "10.0.0.8:8080", "http://example.org/radio");
        registry.operator()
                .namespaces()
                .put(new NamespaceInfo(new Namespace("preview"), List.of(Namespace.DEFAULT), OptionalInt.empty()));
        TokenRule rule = TokenRule.parse("read namespace=preview concept=http://example.org/media");
        NewToken token = registry.operator().tokens().create(TokenRequest.of(rule, Optional.empty(), Optional.empty()));

        try (ConfigurableApplicationContext consumer = consumer("--tagbahn.token=" + token.token())) {
            WatchedServices services = consumer.getBean(WatchedServices.class);
            assertThat(Stream.generate(() -> services.instancesAsync("media"))
                            .limit(5)
                            .toList())
                    .allSatisfy(lookup -> assertThat(lookup.join()).hasSize(1));
        }
    }

    @Test
    void refreshWithAForbiddenTagFailsAndLeavesTheApplicationAbleToDrain() {
        try (ConfigurableApplicationContext provider = Shop.provider(
                registry.address(),
                "c",
                authorities(),
                "--tagbahn.token=" + registry.tokenFor("games").token(),
                "--tagbahn.registration.service-name=games",
                "--tagbahn.registration.close-timeout=30s")) {
            assertThat(registry.operator().discover("games").instances()).hasSize(1);

            assertThatThrownBy(() -> provider.getBean(EnvironmentManager.class)
                            .setProperty("tagbahn.registration.tags", "books"))
                    .isInstanceOf(Unauthorized.class);

            AvailabilityChangeEvent.publish(provider, ReadinessState.REFUSING_TRAFFIC);
            assertThatThrownBy(() -> registry.operator().discover("games")).isInstanceOf(NoPeersAvailable.class);
        }
    }

    @Test
    void revokedTokenLogsOneWarningAndKeepsTheLastList() {
        register("maps", "10.0.0.6:8080");
        NewToken token = registry.tokenFor("maps");
        try (ConfigurableApplicationContext consumer = consumer("--tagbahn.token=" + token.token());
                FeedLog log = new FeedLog()) {
            DiscoveryClient client = consumer.getBean(DiscoveryClient.class);
            assertThat(client.getInstances("maps")).hasSize(1);
            log.events.clear();

            registry.revoke(token);
            register("maps", "10.0.0.7:8080"); // a watch is rejected when its long poll ends
            await().until(() -> log.events.size() >= 3);
            assertThat(log.events)
                    .filteredOn(event -> event.getLevel().equals(Level.WARN))
                    .singleElement()
                    .satisfies(event -> assertThat(event.getFormattedMessage())
                            .contains("not authorized", "maps")
                            .doesNotContain(token.token()));
            assertThat(client.getInstances("maps")).hasSize(1);
            assertThatThrownBy(() -> client.getInstances("films"))
                    .isInstanceOfSatisfying(
                            Unauthorized.class, e -> assertThat(e.reason()).isEqualTo(Unauthorized.Reason.BAD_TOKEN));
        }
    }

    @Test
    void healthIsUnknownWhileARevokedTokenKeepsTheApplicationUnregistered(@TempDir Path folder) throws IOException {
        NewToken token = registry.tokenFor("shop");
        Path file = Files.writeString(folder.resolve("token"), token.token());
        try (ConfigurableApplicationContext provider = Shop.provider(
                registry.address(),
                "b",
                authorities(),
                "--tagbahn.token-file=" + file,
                "--tagbahn.registration.lease=3s",
                "--tagbahn.discovery.heartbeat-interval=500ms")) {
            RegistryHealth health = provider.getBean(RegistryHealth.class);
            await().until(() -> health.report().details().containsValue("REGISTERED"));

            registry.revoke(token);
            RegistryHealth.Report lost =
                    await().until(health::report, report -> report.details().containsValue("LOST"));
            assertThat(lost.status()).isEqualTo("UNKNOWN");

            Files.writeString(file, registry.tokenFor("shop").token());
            await().until(() -> health.report().status().equals("UP"));
        }
    }

    /** Captures the client's watch log, one line per failure. Create it after the application, which resets logging. */
    private static final class FeedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
        private final Queue<ILoggingEvent> events = new ConcurrentLinkedQueue<>();
        private final Logger logger = (Logger) LoggerFactory.getLogger("io.tagbahn.client.internal.calls.RegistryFeed");

        FeedLog() {
            start();
            logger.setLevel(Level.DEBUG);
            logger.addAppender(this);
        }

        @Override
        protected void append(ILoggingEvent event) {
            events.add(event);
        }

        @Override
        public void close() {
            logger.detachAppender(this);
            logger.setLevel(null);
        }
    }
}
