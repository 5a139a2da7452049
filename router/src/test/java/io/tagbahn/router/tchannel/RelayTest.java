// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.OntologyFile;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Iri;
import io.tagbahn.model.ServiceName;
import io.tagbahn.net.Addresses;
import io.tagbahn.router.RateLimit;
import io.tagbahn.router.Router;
import io.tagbahn.router.RouterConfig;
import io.tagbahn.router.tchannel.codec.ChecksumType;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Fragment;
import io.tagbahn.router.tchannel.codec.Frame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class RelayTest extends RouterFixture {

    private static final Backend.Handler ECHO = (peer, request) -> peer.respond(request, 0, request.body());

    @Test
    void changesOnlyTheIdAndTheTtl() throws IOException {
        Backend backend = registered("books");
        Peer caller = caller(router());
        byte[] body = new byte[1 << 20];
        new Random(1).nextBytes(body);
        Frame.CallRequest sent = caller.request("books", 500_000, body, "sk", "\u00ff\u0000", "as", "thrift");

        caller.sendSplit(sent);
        Peer instance = backend.accept();
        Peer.Message request = instance.readMessage();
        instance.respond(request, 1, body);
        Peer.Message response = caller.readMessage();

        assertThat(request.request().ttlMillis()).isBetween(90_000L, 120_000L);
        assertThat(request.request().tracing()).isEqualTo(Peer.TRACING);
        assertThat(request.request().headers()).isEqualTo(sent.headers());
        assertThat(request.body()).isEqualTo(body);
        assertThat(response.response().id()).isEqualTo(sent.id());
        assertThat(response.response().code()).isEqualTo(1);
        assertThat(response.body()).isEqualTo(body);
    }

    @Test
    void callMayNameATagAConceptOrAStatementAndArrivesUnderTheInstancesName() throws IOException {
        String taxonomy =
                "{ontology: 'urn:shop', prefix: shop, concepts: {payment: {}, card: {is-a: payment, tags: [visa]}}}";
        registry.ontologies().put(OntologyFile.taxonomy(new Iri("urn:shop"), Peer.bytes(taxonomy)));
        String name = "gateway-" + "x".repeat(200);
        registered(name, "visa", "<urn:a> <urn:b> <urn:c>")
                .serve((peer, request) ->
                        peer.respond(request, 0, Peer.bytes(request.request().service() + request.body().length)));
        Peer caller = caller(router());

        for (String target : List.of("visa", "payment", "shop:payment", "<urn:a> <urn:b> <urn:c>", "* <urn:b> *")) {
            caller.call(target, "x".repeat(100_000)); // the longer name overflows the full first frame
            assertThat(caller.readMessage().text()).as(target).isEqualTo(name + 100_000);
        }
        caller.call("kept", "", "rd", "visa");
        assertThat(caller.readMessage().text()).isEqualTo("kept0");
    }

    @Test
    void callersWithTheSameIdsShareAConnectionOnWhichTheInstanceMayCallToo() throws IOException {
        Backend backend = registered("shared");
        InetSocketAddress router = router();
        Peer first = caller(router);
        Peer second = caller(router);

        first.call("shared", "one");
        Peer instance = backend.accept();
        Peer.Message one = instance.readMessage();
        second.call("shared", "two");
        Peer.Message two = instance.readMessage();
        instance.expectError(instance.call("tcollector", ""), ErrorCode.DECLINED, "no TChannel instance of tcollector");
        ECHO.handle(instance, two);
        ECHO.handle(instance, one);

        assertThat(first.readMessage().text()).isEqualTo("one");
        assertThat(second.readMessage().text()).isEqualTo("two");
    }

    @Test
    void retriesWhatWasCertainlyNotExecuted() throws IOException {
        registered("flaky").close();
        registered("flaky").serve((peer, request) -> peer.refuse(request, ErrorCode.BUSY));
        registered("flaky").serve(ECHO);
        Peer caller = caller(router());

        for (int i = 0; i < 10; i++) {
            caller.call("flaky", "x".repeat(100_000));
            assertThat(caller.readMessage().body()).hasSize(100_000);
        }
    }

    @Test
    void passesErrorsOnIfARetryIsUnsafeForbiddenOrImpossible() throws IOException {
        AtomicInteger received = new AtomicInteger();
        Backend.Handler failing = (peer, request) -> {
            received.incrementAndGet();
            peer.refuse(request, ErrorCode.valueOf(request.text().strip()));
        };
        registered("failing").serve(failing);
        registered("failing").serve(failing);
        Peer caller = caller(router());
        String tooLargeToKeep = "BUSY" + " ".repeat(CallRelay.REPLAY_BYTES_MAX);

        caller.expectError(caller.call("failing", "UNEXPECTED"), ErrorCode.UNEXPECTED, "from the instance");
        caller.expectError(caller.call("failing", "BAD_REQUEST"), ErrorCode.BAD_REQUEST, "from the instance");
        caller.expectError(caller.call("failing", "DECLINED", "re", "n"), ErrorCode.DECLINED, "from the instance");
        caller.expectError(caller.call("failing", tooLargeToKeep), ErrorCode.BUSY, "from the instance");

        assertThat(received).hasValue(4);
    }

    @Test
    void endpointThatThrowsDoesNotLockOutTheOthers() throws IOException {
        registered("throwing").serve((peer, request) -> {
            if (request.text().equals("throw")) {
                peer.refuse(request, ErrorCode.UNEXPECTED);
            } else {
                ECHO.handle(peer, request);
            }
        });
        Peer caller = caller(router());

        for (int i = 0; i < 10; i++) {
            caller.expectError(caller.call("throwing", "throw"), ErrorCode.UNEXPECTED, "from the instance");
        }

        caller.call("throwing", "fine");
        assertThat(caller.readMessage().text()).isEqualTo("fine");
    }

    @Test
    void reportsDeadInstancesAsNetworkErrors() throws IOException {
        Backend backend = registered("dying");
        Peer caller = caller(router());

        int id = caller.call("dying", "");
        backend.accept().readMessage();
        backend.close();

        caller.expectError(id, ErrorCode.NETWORK, "may have executed");
        caller.expectError(caller.call("dying", ""), ErrorCode.NETWORK, "cannot connect");
    }

    @Test
    void endsACallAtItsTtlOrOnCancelAndDropsTheLateResponse() throws IOException {
        Backend backend = registered("slow");
        Peer caller = caller(router());
        int id = caller.call("slow", "");
        Peer instance = backend.accept();
        Peer.Message request = instance.readMessage();

        caller.send(new Frame.Cancel(id, 1, Peer.TRACING, "never mind"));
        caller.expectError(id, ErrorCode.CANCELLED, "cancelled");
        ECHO.handle(instance, request);
        instance.expectSilence();
        caller.expectError(caller.sendSplit(caller.request("slow", 20, new byte[0])), ErrorCode.TIMEOUT, "20 ms");
    }

    @Test
    void streamRespondsBeforeItsRequestEndsAndKeepsAFarmhashChecksum() throws IOException {
        Backend backend = registered("stream");
        Peer caller = caller(router());
        Frame.CallRequest plain = caller.request("stream", Peer.PATIENCE_MILLIS, new byte[0]);
        Fragment open =
                new Fragment(true, ChecksumType.FARMHASH, 7, plain.fragment().pieces());
        Fragment last = new Fragment(false, ChecksumType.FARMHASH, 8, List.of(new byte[1]));

        caller.send(new Frame.CallRequest(5, true, plain.ttlMillis(), Peer.TRACING, "stream", plain.headers(), open));
        Peer instance = backend.accept();
        Frame.CallRequest request = (Frame.CallRequest) instance.read();
        instance.send(new Frame.CallResponse(request.id(), true, 0, Peer.TRACING, plain.headers(), open));
        Frame.CallResponse response = (Frame.CallResponse) caller.read();
        caller.send(new Frame.Continuation(5, false, last));
        instance.send(new Frame.Continuation(request.id(), true, ((Frame.Part) instance.read()).fragment()));

        assertThat(request.streaming() && response.streaming()).isTrue();
        assertThat(((Frame.Part) caller.read()).fragment().checksum()).isEqualTo(8);
    }

    @Test
    void badCallsFailAloneAndTheirRemainingFramesAreDropped() throws IOException {
        Backend backend = registered("strict");
        Peer caller = caller(router());

        caller.expectError(caller.call("strict", "x".repeat(200_000), "cn", ""), ErrorCode.BAD_REQUEST, "cn");
        caller.expectError(caller.call("strict", "", "as", ""), ErrorCode.BAD_REQUEST, "as");
        caller.expectError(caller.call("", ""), ErrorCode.BAD_REQUEST, "empty");
        caller.expectError(caller.call("<unclosed", ""), ErrorCode.BAD_REQUEST, "must be a name");
        Frame.CallRequest unsummed = caller.request("strict", 1000, new byte[1]);
        caller.send(unsummed);
        caller.expectError(unsummed.id(), ErrorCode.BAD_REQUEST, "checksum");
        caller.send(unsummed.with(99, new Fragment(true, ChecksumType.NONE, 0, List.of(Peer.bytes("ec")))));
        caller.expectError(99, ErrorCode.BAD_REQUEST, "arg1 must end");

        int id = caller.call("strict", "");
        Peer instance = backend.accept();
        Frame.CallRequest request = instance.readMessage().request();
        instance.send(new Frame.CallResponse(
                request.id(), false, 0, Peer.TRACING, request.headers(), Peer.args("", new byte[1])));
        caller.expectError(id, ErrorCode.UNEXPECTED, "checksum");
    }

    @Test
    void skipsInstancesOfOtherProtocolsAndNeverCallsARouter() throws IOException {
        Instance web = closing(new Backend()).as("web").withMetadata(Map.of("protocol", "h2"));
        Backend second = closing(new Backend());
        second.serve(ECHO);
        InetSocketAddress router = router();
        register(web);
        register(
                web.withId(new InstanceId("both"))
                        .withNamedPorts(Map.of("tchannel", second.as("web").port())),
                "both");
        register(web.withId(new InstanceId("only")), "only");
        register(Instance.of(new ServiceName("loop"), HostPort.parse(Addresses.format(router))));
        Peer caller = caller(router);

        caller.expectError(caller.call("only", ""), ErrorCode.DECLINED, "no TChannel instance");
        caller.expectError(caller.call("loop", ""), ErrorCode.NETWORK, "would loop");
        caller.call("web", "hello");
        assertThat(caller.readMessage().text()).isEqualTo("hello");
    }

    @Test
    void rateLimitGivesBusy() throws IOException {
        registered("limited").serve(ECHO);
        Router router = start(RouterConfig.defaults().withRateLimit(new RateLimit(1, 0)), TChannelConfig.on(ANY_PORT));
        Peer caller = caller(router.address(TChannelListener.PROTOCOL));

        await().until(() -> {
            caller.call("limited", "");
            return caller.read() instanceof Frame.Failure failure && failure.code() == ErrorCode.BUSY;
        });
        caller.call("limited", "served", "cn", "another");
        assertThat(caller.readMessage().text()).isEqualTo("served");
    }

    @Test
    void drainFinishesCallsInFlightAndDeclinesNewOnes() throws Exception {
        Backend backend = registered("draining");
        Router router = start(RouterConfig.defaults(), TChannelConfig.on(ANY_PORT));
        Peer caller = caller(router.address(TChannelListener.PROTOCOL));
        caller.call("draining", "last");
        Peer instance = backend.accept();
        Peer.Message request = instance.readMessage();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(router::close);
        caller.expectError(Frame.CONNECTION_ID, ErrorCode.DECLINED, "draining:");
        caller.expectError(caller.call("draining", ""), ErrorCode.DECLINED, "shutting down");
        ECHO.handle(instance, request);

        assertThat(caller.readMessage().text()).isEqualTo("last");
        closed.get(Peer.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
}
