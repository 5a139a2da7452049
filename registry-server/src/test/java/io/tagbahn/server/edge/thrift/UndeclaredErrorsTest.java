// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.rpc.RpcLimits;
import io.tagbahn.rpc.RpcServer;
import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.Overloaded;
import io.tagbahn.thrift.Signal;
import io.tagbahn.wire.WireErrors;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.thrift.TBase;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TBinaryProtocol;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.transport.TMemoryBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The exception that a client gets for each error, from each method of the public IDL. */
class UndeclaredErrorsTest {

    private final EventLoops loops = EventLoops.start("test", 1, System::nanoTime);

    @AfterEach
    void stop() {
        loops.close();
    }

    /** Overloaded would tell the caller that nothing was changed. */
    @Test
    void writeWithUnknownOutcomeIsNotReportedAsShed() throws ReflectiveOperationException {
        TBase<?, ?> result = resultOf("deregister", new OutcomeUnknown("a home timed out"));

        assertThat(WireErrors.error(result).orElseThrow())
                .isInstanceOf(NotReady.class)
                .hasMessageContaining("may still take effect");
    }

    @Test
    void noMethodReportsAnotherErrorAsOverload() throws ReflectiveOperationException, TException {
        List<RegistryException> errors = List.of(
                new InvalidArgument("iri", "the cause"),
                new InvalidServiceName("the cause", "a b"),
                new NotFound("the cause"),
                new StaleGeneration("the cause", 2),
                new NotReady("the cause", Optional.empty()),
                new Unauthorized(Unauthorized.Reason.NOT_ALLOWED, "the cause"));
        List<String> misreported = new ArrayList<>();
        for (Method method : Discovery.Iface.class.getMethods()) {
            // The method status never fails.
            for (RegistryException error : method.getName().equals("status") ? List.<RegistryException>of() : errors) {
                Throwable thrown = thrownByStockClient(method.getName(), resultOf(method.getName(), error));
                assertThat(thrown).hasMessageEndingWith("the cause");
                if (thrown instanceof Overloaded) {
                    misreported.add(method.getName() + ": " + error.getClass().getSimpleName());
                }
            }
        }
        assertThat(misreported).isEmpty();
    }

    /** Such a client skips the exception that it does not know, and a result without one means that a void method succeeded. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "discover",
                "getOntology",
                "listOntologies",
                "removeOntology",
                "members",
                "exportConceptHistory",
                "listTokens"
            })
    void clientWhoseIdlLacksInvalidArgumentStillSeesARefusal(String method) throws ReflectiveOperationException {
        TBase<?, ?> result = resultOf(method, new InvalidArgument("iri", "is in use"));

        assertThat(result.getClass().getMethod("getOverloaded").invoke(result))
                .isEqualTo(new Overloaded(Signal.STOP).setMessage("iri: is in use"));
    }

    private static Throwable thrownByStockClient(String method, TBase<?, ?> result)
            throws ReflectiveOperationException, TException {
        TProtocol reply = new TBinaryProtocol(new TMemoryBuffer(256));
        reply.writeMessageBegin(new TMessage(method, TMessageType.REPLY, 0));
        result.write(reply);
        try {
            Discovery.Client.class.getMethod("recv_" + method).invoke(new Discovery.Client(reply));
        } catch (InvocationTargetException e) {
            return Objects.requireNonNull(e.getCause());
        }
        throw new AssertionError(method + " threw nothing");
    }

    /** Calls a method whose handler fails. Its arguments play no part. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the result's type is known only by its name
    private TBase<?, ?> resultOf(String method, RegistryException error) throws ReflectiveOperationException {
        TBase empty = Class.forName(Discovery.class.getName() + "$" + method + "_result")
                .asSubclass(TBase.class)
                .getConstructor()
                .newInstance();
        Supplier newResult = empty::deepCopy;
        RpcService service = new ThriftMethods()
                .method(method, Discovery.status_args::new, newResult, (_, _) -> CompletableFuture.failedFuture(error))
                .build();
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (RpcServer server = RpcServer.start(loops, anyPort, service, RpcLimits.defaults());
                RpcClient client = RpcClient.create(
                        loops, server.address(), RpcClientConfig.defaults(), new SplittableRandom(1))) {
            return (TBase<?, ?>) client.call(method, new Discovery.status_args(), newResult, Duration.ofSeconds(30))
                    .toCompletableFuture()
                    .join();
        }
    }
}
