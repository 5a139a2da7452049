// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static io.tagbahn.client.calls.Idempotency.NOT_IDEMPOTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.calls.CallOutcomeUnknown;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.NotSent;
import io.tagbahn.ledger.Ledger;
import io.tagbahn.ledger.Refused;
import io.tagbahn.testsupport.IssuedCertificate;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TMultiplexedProtocol;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.transport.TTransport;
import org.apache.thrift.transport.TTransportException;
import org.apache.thrift.transport.TTransportFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transports, protocols, TLS and sizes. */
class WireTest extends Ledgers {

    private static SSLContext tls;
    private static Path pem;

    @BeforeAll
    static void issueCertificate(@TempDir Path keys) throws Exception {
        IssuedCertificate certificate = IssuedCertificate.authority("ca").issue("ledger", IssuedCertificate.Usage.ANY);
        pem = certificate.write(keys.resolve("ledger.pem"));
        char[] password = "secret".toCharArray();
        KeyStore store = KeyStore.getInstance(
                certificate.writeKeyStore(keys.resolve("ledger.p12"), "secret").toFile(), password);
        KeyManagerFactory own = KeyManagerFactory.getInstance("PKIX");
        own.init(store, password);
        TrustManagerFactory trusted = TrustManagerFactory.getInstance("PKIX");
        trusted.init(store);
        tls = SSLContext.getInstance("TLS");
        tls.init(own.getKeyManagers(), trusted.getTrustManagers(), null);
    }

    private LedgerServer javaServer(String wire) throws Exception {
        ServerSocketFactory sockets =
                wire.contains("tls") ? tls.getServerSocketFactory() : ServerSocketFactory.getDefault();
        return closing(new LedgerServer("a", 0, journal(), wire, sockets, 100));
    }

    private ThriftCaller<Ledger.Client> over(String wire, Caller caller) {
        Function<TProtocol, Ledger.Client> stub = protocol -> new Ledger.Client(
                wire.contains("multiplexed") ? new TMultiplexedProtocol(protocol, "ledger") : protocol);
        return closing(
                wire.contains("tls")
                        ? ThriftCaller.of(
                                caller, stub, LedgerServer.transports(wire), LedgerServer.protocols(wire), tls)
                        : ThriftCaller.of(caller, stub, LedgerServer.transports(wire), LedgerServer.protocols(wire)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"plain", "framed", "compact", "framed compact", "multiplexed", "tls", "tls framed multiplexed"})
    void javaServerTakesAllCallsOnOneConnection(String wire) throws Exception {
        LedgerServer server = javaServer(wire);

        makeEveryKindOfCall(over(wire, caller(PATIENT, server.port())));

        assertThat(server.acceptedConnections()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"plain", "framed compact", "framed multiplexed", "tls"})
    void pythonServerTakesAllCalls(String wire) throws Exception {
        ServerProcess server = wire.equals("tls")
                ? process(Language.PYTHON, "a", 0, "TThreadedServer", wire, pem.toString())
                : process(Language.PYTHON, "a", 0, "TThreadedServer", wire);

        makeEveryKindOfCall(over(wire, caller(PATIENT, server.port())));
    }

    private void makeEveryKindOfCall(ThriftCaller<Ledger.Client> ledger) throws Exception {
        ledger.call(NOT_IDEMPOTENT, client -> {
            client.note("oneway");
            return true;
        });
        await().until(() -> executed().contains("oneway"));
        assertThat(ledger.<String>call(NOT_IDEMPOTENT, client -> client.run("1", "ok")))
                .isEqualTo("a");
        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("2", "refuse")))
                .isEqualTo(new Refused("no"));
        for (int size : new int[] {0, 1, 8_150, 8_192, 8_193, 1_000_000}) {
            byte[] data = new byte[size];
            new Random(size).nextBytes(data);
            ByteBuffer echo = ledger.call(NOT_IDEMPOTENT, client -> client.echo(ByteBuffer.wrap(data)));
            assertThat(echo).isEqualTo(ByteBuffer.wrap(data));
        }
        assertThat(executed()).containsExactly("oneway", "1", "2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "tls"})
    void connectionThatTheServerHasClosedCostsNoAttempt(String wire) throws Exception {
        LedgerServer server = javaServer(wire);
        var ledger = over(wire, caller(PATIENT, server.port()));

        for (String id : List.of("1", "2", "3")) {
            ledger.call(NOT_IDEMPOTENT, client -> client.run(id, "ok"));
            server.closeConnections();
        }

        assertThat(executed()).containsExactly("1", "2", "3");
        assertThat(ledger.caller().counters().retries()).isZero();
    }

    @Test
    void certificateMustNameTheRegisteredHost() throws Exception {
        LedgerServer server = javaServer("tls");
        var ledger = over(
                "tls", Caller.of(List.of(instance("localhost:" + server.port())), CallTarget.named("ledger"), PATIENT));

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "ok")))
                .isInstanceOf(NotSent.class)
                .hasCauseInstanceOf(SSLHandshakeException.class)
                .hasMessageContaining("No name matching localhost");
    }

    @Test
    void wrongTransportIsExplained() throws Exception {
        var ledger = over("plain", caller(PATIENT, javaServer("framed").port()));

        assertThatThrownBy(() -> ledger.call(NOT_IDEMPOTENT, client -> client.run("1", "ok")))
                .isInstanceOf(CallOutcomeUnknown.class)
                .hasMessageContaining("the same transport, protocol and TLS setting");
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "framed"})
    void sizeLimitHoldsForEachResponse(String wire) throws Exception {
        TTransportFactory limited = new TTransportFactory() {
            @Override
            public TTransport getTransport(TTransport socket) throws TTransportException {
                socket.getConfiguration().setMaxMessageSize(10_000);
                return LedgerServer.transports(wire).getTransport(socket);
            }
        };
        var ledger = closing(ThriftCaller.of(
                caller(PATIENT, javaServer(wire).port()), Ledger.Client::new, limited, LedgerServer.protocols(wire)));

        for (int i = 0; i < 3; i++) {
            echo(ledger, 9_000);
        }
        assertThatThrownBy(() -> echo(ledger, 9_990))
                .isInstanceOf(CallOutcomeUnknown.class)
                .hasMessageContaining("10000");
        echo(ledger, 9_000);
    }

    private static void echo(ThriftCaller<Ledger.Client> ledger, int bytes) throws TException {
        ledger.call(NOT_IDEMPOTENT, client -> client.echo(ByteBuffer.allocate(bytes)));
    }
}
