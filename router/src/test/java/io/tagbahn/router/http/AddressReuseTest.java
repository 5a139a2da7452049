// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.LeaseConfig;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.testsupport.FreePorts;
import io.vertx.core.http.HttpServer;
import java.net.BindException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Another service takes the address of a sole instance that has crashed. */
@Tag("extended")
final class AddressReuseTest {

    private final int port = FreePorts.next();

    /** NIO frees the port of a closed server only in its selector's next round, which can be after the close has completed. */
    private HttpServer serve(ProxyFixture fixture, String name) {
        return await().ignoreExceptionsMatching(error -> error.getCause() instanceof BindException)
                .until(() -> listen(fixture, name), server -> server.actualPort() == port);
    }

    private HttpServer listen(ProxyFixture fixture, String name) {
        return ProxyFixture.join(fixture.vertx
                .createHttpServer()
                .requestHandler(request ->
                        request.body().onSuccess(body -> request.response().end(name + " " + body)))
                .listen(port, "127.0.0.1"));
    }

    @Test
    void otherServiceGetsNoRequestAndTheRestartedInstanceDoes(@TempDir Path folder) {
        try (ProxyFixture fixture = new ProxyFixture(folder);
                RegistryClient provider = RegistryClient.connect(TestClients.patient(fixture.node)
                        .withLease(LeaseConfig.defaults().withDuration(Duration.ofMinutes(10))))) {
            HttpServer acme = serve(fixture, "acme");
            provider.register("acme", "127.0.0.1:" + port);
            Router router = fixture.router(RouterConfig.defaults(), ProxyFixture.plain());
            await().until(() -> fixture.call(router, "acme", "POST", "1").body().equals("acme 1"));
            ProxyFixture.join(acme.close());
            await().during(Duration.ofMillis(500))
                    .until(() -> fixture.call(router, "acme", "POST", "2").statusCode() >= 500);

            HttpServer refunds = serve(fixture, "refunds");
            fixture.registry.register("refunds", "127.0.0.1:" + port);
            assertThat(Stream.generate(() -> fixture.call(router, "acme", "POST", "3"))
                            .limit(20)
                            .map(HttpResponse::statusCode))
                    .allMatch(status -> status == 502 || status == 503);

            ProxyFixture.join(refunds.close());
            serve(fixture, "acme");
            fixture.registry.register("acme", "127.0.0.1:" + port);
            await().until(() -> fixture.call(router, "acme", "POST", "4").body().equals("acme 4"));
        }
    }
}
