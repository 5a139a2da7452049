// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static io.tagbahn.client.TestShop.ports;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.thrift.CatalogPage;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.ServicePeer;
import io.tagbahn.thrift.TagDiscoveryResult;
import io.tagbahn.thrift.WatchQuery;
import io.tagbahn.thrift.WatchResult;
import io.tagbahn.wire.WireErrors;
import io.tagbahn.wire.WireInstance;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Inference in the client against a scripted server, which decides in which order tags and hosts arrive. */
class InferenceOrderTest {

    private static final String QUERY = "* <urn:accepts> <urn:EUR>";

    private final EventLoops loops = EventLoops.start("stub", 1, System::nanoTime);

    /** The second page of the catalog. The first has the tags 1 and 2. */
    private final CompletableFuture<CatalogPage> change = new CompletableFuture<>();

    private final CatalogPage replacement = new CatalogPage(List.of(tag(3)), List.of(tag(1)), "changed", false, false);

    /** Counts the requests for all tags, but not those that only test whether the node lists them. */
    private RpcServer server;

    private RegistryClient client;

    @BeforeEach
    void start() {
        RpcService service = RpcService.builder()
                .<Discovery.catalog_args, Discovery.catalog_result>method(
                        "catalog",
                        Discovery.catalog_args::new,
                        (arguments, call) -> (arguments.getQuery().isSetToken()
                                        ? change
                                        : CompletableFuture.completedFuture(new CatalogPage(
                                                List.of(tag(1), tag(2)), List.of(), "listed", false, true)))
                                .thenApply(new Discovery.catalog_result()::setSuccess)
                                .exceptionally(
                                        error -> WireErrors.fail(new Discovery.catalog_result(), Failures.of(error))
                                                .orElseThrow()))
                .<Discovery.watch_args, Discovery.watch_result>method(
                        "watch", Discovery.watch_args::new, (arguments, call) -> watch(arguments.getQuery()))
                .<Discovery.tagDiscover_args, Discovery.tagDiscover_result>method(
                        "tagDiscover",
                        Discovery.tagDiscover_args::new,
                        (arguments, call) -> CompletableFuture.completedFuture(new Discovery.tagDiscover_result()
                                .setSuccess(new TagDiscoveryResult(
                                        arguments.getQuery().getServiceTags().contains(tag(3))
                                                ? Map.of(tag(3), host(1))
                                                : Map.of(tag(2), host(2))))))
                .build();
        server = RpcServer.start(
                loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), service, RpcLimits.defaults());
        client = RegistryClient.connect(
                TestClients.patient("127.0.0.1:" + server.address().getPort()));
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
        loops.close();
    }

    /** The hosts of tag 3 never arrive. */
    private static CompletableFuture<Discovery.watch_result> watch(WatchQuery query) {
        if (query.isSetToken() || query.getTarget().getServiceTags().contains(tag(3))) {
            return new CompletableFuture<>();
        }
        TagDiscoveryResult hosts = new TagDiscoveryResult(Map.of(tag(1), host(1), tag(2), host(2)));
        return CompletableFuture.completedFuture(
                new Discovery.watch_result().setSuccess(new WatchResult("w", true).setTags(hosts)));
    }

    private static String tag(int number) {
        return QUERY.replace("*", "<urn:p" + number + ">");
    }

    private static List<ServicePeer> host(int port) {
        return List.of(WireInstance.toPeer(SimulatedClient.instance("pay", port)));
    }

    @Test
    void removalDoesNotWaitForTheHostsOfANewTag() {
        SemanticCopy copy = SemanticCopy.of(client, List.of());
        assertThat(ports(copy.discover(QUERY))).containsExactly(1, 2);

        change.complete(replacement);

        await().untilAsserted(() -> assertThat(ports(copy.discover(QUERY))).containsExactly(2));
        await().until(() -> copy.discover(QUERY).freshness().stale());
    }

    @Test
    void firstLookupFindsAHostThatMovesToANewTagMeanwhile() {
        change.complete(replacement);

        SemanticAnswer answer = SemanticIndex.over(client, List.of()).discover(QUERY);

        assertThat(ports(answer)).containsExactly(1, 2);
        assertThat(answer.degraded()).isFalse();
    }
}
