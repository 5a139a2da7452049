// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TlsConfig;
import io.tagbahn.model.NewToken;
import io.tagbahn.testing.GuardedRegistry;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** gRPC channels with a node that requires tokens and TLS. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessTest {

    private final List<ManagedChannel> channels = new ArrayList<>();
    private GuardedRegistry registry;
    private Server server;
    private Path tokenFile;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        registry = GuardedRegistry.start(folder);
        server = WhoService.start("a");
        registry.operator()
                .register("books", "127.0.0.1:" + server.getPort())
                .registered()
                .toCompletableFuture()
                .join();
    }

    @AfterAll
    void stop() {
        server.shutdownNow();
        registry.close();
    }

    @BeforeEach
    void configure(@TempDir Path folder) {
        tokenFile = folder.resolve("token");
        System.setProperty("tagbahn.registry", registry.address());
        System.setProperty("tagbahn.tls-ca", registry.authority().toString());
        System.setProperty("tagbahn.token-file", tokenFile.toString());
    }

    @AfterEach
    void forget() throws InterruptedException {
        List.of("tagbahn.registry", "tagbahn.tls-ca", "tagbahn.token-file").forEach(System::clearProperty);
        for (ManagedChannel channel : channels) {
            channel.shutdownNow().awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        channels.clear();
    }

    private ManagedChannel books() {
        ManagedChannel channel = Grpc.newChannelBuilder("tagbahn:///books", InsecureChannelCredentials.create())
                .build();
        channels.add(channel);
        return channel;
    }

    private void mount(NewToken token) throws IOException {
        Path fresh = Files.writeString(tokenFile.resolveSibling("fresh"), token.token());
        Files.move(fresh, tokenFile, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void answers(ManagedChannel channel) {
        await().ignoreExceptions().until(() -> WhoService.ask(channel).equals("a"));
    }

    /** Retries: on a busy machine the first handshake may time out with UNAVAILABLE. */
    private static void fails(ManagedChannel channel, Status.Code code, String saying) {
        await().untilAsserted(() -> assertThatThrownBy(() -> WhoService.ask(channel))
                .isInstanceOfSatisfying(StatusRuntimeException.class, e -> {
                    assertThat(e.getStatus().getCode()).isEqualTo(code);
                    assertThat(e.getStatus().getDescription()).contains(saying);
                }));
    }

    @Test
    void aServiceIsFoundWithATokenOverTls() throws IOException {
        mount(registry.tokenFor("books"));
        answers(books());
    }

    @Test
    void callsWithoutATokenAreUnauthenticated() {
        System.clearProperty("tagbahn.token-file");
        fails(books(), Status.Code.UNAUTHENTICATED, "books");
    }

    @Test
    void callsWithARevokedTokenAreUnauthenticated() throws IOException {
        NewToken token = registry.tokenFor("books");
        registry.revoke(token);
        mount(token);
        fails(books(), Status.Code.UNAUTHENTICATED, "books");
    }

    @Test
    void callsWithATokenForAnotherServiceAreDenied() throws IOException {
        mount(registry.tokenFor("films"));
        fails(books(), Status.Code.PERMISSION_DENIED, "books");
    }

    @Test
    void channelIsUnavailableUntilItsTokenFileExists() throws IOException {
        ManagedChannel channel = books();
        fails(channel, Status.Code.UNAVAILABLE, tokenFile.toString());

        mount(registry.tokenFor("books"));
        answers(channel);
    }

    @Test
    void callsAreUnavailableIfTheRegistryAddressIsInvalid() throws IOException {
        mount(registry.tokenFor("books"));
        System.setProperty("tagbahn.registry", "127.0.0.1:port");
        fails(books(), Status.Code.UNAVAILABLE, "cannot create a registry client");
    }

    @Test
    void environmentEnablesTlsAsForTheCommandLine() {
        System.clearProperty("tagbahn.tls-ca");
        System.clearProperty("tagbahn.token-file");
        String address = registry.address();
        assertThat(TagbahnNameResolverProvider.config(address, Map.of("TAGBAHN_TLS_CA", "ca.pem"))
                        .tls())
                .contains(TlsConfig.trusting(Path.of("ca.pem")));
        assertThat(TagbahnNameResolverProvider.config(address, Map.of("TAGBAHN_TLS", "true"))
                        .tls())
                .contains(TlsConfig.defaults());
        assertThat(TagbahnNameResolverProvider.config(address, Map.of("TAGBAHN_TLS", "false"))
                        .tls())
                .isEmpty();
        assertThat(TagbahnNameResolverProvider.config(address, Map.of()).tls()).isEmpty();
    }

    @Test
    void variablesKeepTheirReleasedMeaning() {
        System.clearProperty("tagbahn.tls-ca");
        System.clearProperty("tagbahn.token-file");
        Map<String, String> environment =
                Map.of("TAGBAHN_TOKEN", "of-another-program", "TAGBAHN_TLS", "none", "TAGBAHN_REGISTRY", "invalid");

        assertThat(TagbahnNameResolverProvider.config(registry.address(), environment))
                .isEqualTo(RegistryClientConfig.defaults().withRegistries(registry.address()));
    }

    @Test
    void tokenIsSentUnencryptedBeyondLoopbackOnlyIfTlsIsExplicitlyOff(@TempDir Path folder) throws IOException {
        System.clearProperty("tagbahn.tls-ca");
        System.setProperty(
                "tagbahn.token-file",
                Files.writeString(folder.resolve("token"), "secret").toString());
        InetAddress external = NetworkInterface.networkInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .findFirst()
                .orElseThrow();
        try (ServerSocket silent = new ServerSocket(0, 50, external)) {
            String address = external.getHostAddress() + ":" + silent.getLocalPort();
            Map.of("none", "could read the token", "false", "timed out").forEach((tls, failure) -> {
                try (RegistryClient client = RegistryClient.connect(
                        TagbahnNameResolverProvider.config(address, Map.of("TAGBAHN_TLS", tls)))) {
                    assertThatThrownBy(client::members).hasMessageContaining(failure);
                }
            });
        }
    }
}
