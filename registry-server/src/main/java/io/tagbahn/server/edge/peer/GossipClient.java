// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.OutcomeUnknown;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import io.tagbahn.net.EventLoops;
import io.tagbahn.net.TlsProvider;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.server.gossip.SeedLookup;
import io.tagbahn.server.gossip.Streams;
import io.tagbahn.server.protocol.ProtocolVersion;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.peer.Gossip;
import io.tagbahn.wire.WireErrors;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.SSLException;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends membership messages over TCP, and resolves seeds. Each message opens a new connection, so that a refused one
 * shows that no process is listening.
 */
public final class GossipClient implements Streams, SeedLookup {

    /** Maximum number of rejecting nodes that are named in the log. */
    private static final int REJECTIONS_MAX = 256;

    /** Allows for the first TLS handshakes of two nodes that are starting, and short of CPU. */
    private static final Duration SEED_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(GossipClient.class);

    private final EventLoops loops;
    private final String cluster;
    private final HostPort self;
    private final RandomGenerator random;
    private final Optional<TlsProvider> tls;
    private final TlsProvider seedTls;
    private final boolean encryptsFirst;
    private volatile Consumer<Unauthorized> rejectionListener = why -> {};
    private final Set<String> silent = ConcurrentHashMap.newKeySet();

    /**
     * @param cluster the cluster name
     * @param self the address of this node's member port
     * @param tls for connections to other members; empty if they are unencrypted
     * @param seedTls for connections to seeds whose public ports use TLS
     * @param encryptsFirst whether to try TLS first with a seed
     */
    public GossipClient(
            EventLoops loops,
            String cluster,
            HostPort self,
            Optional<TlsProvider> tls,
            TlsProvider seedTls,
            boolean encryptsFirst,
            RandomGenerator random) {
        this.loops = loops;
        this.cluster = cluster;
        this.self = self;
        this.tls = tls;
        this.seedTls = seedTls;
        this.encryptsFirst = encryptsFirst;
        this.random = random;
    }

    /** Sets the listener that runs each time a seed or a member rejects this node. */
    public void onRejection(Consumer<Unauthorized> listener) {
        rejectionListener = listener;
    }

    @Override
    public CompletionStage<byte[]> exchange(HostPort to, byte[] message, Duration timeout) {
        return call(
                        to,
                        tls,
                        "exchange",
                        new Gossip.exchange_args().setSender(self.toString()).setMessage(message),
                        Gossip.exchange_result::new,
                        Gossip.exchange_result::getSuccess,
                        timeout)
                .whenComplete((answer, error) -> noteMember(to.toString(), error));
    }

    @Override
    public CompletionStage<Map<String, HostPort>> find(List<String> seeds) {
        Map<String, HostPort> found = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> asked = new ArrayList<>();
        for (String seed : seeds) {
            asked.add(askPublicPort(encrypted -> askSeed(HostPort.parse(seed), encrypted))
                    .thenAccept(address -> found.put(seed, address))
                    .whenComplete((done, error) -> note(seed, error))
                    .toCompletableFuture());
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).handle((all, error) -> found);
    }

    /** Asks a node's public port for its {@code cluster.replicas}. Every release reports it in every phase, without a token. */
    public CompletionStage<Integer> replicas(HostPort node) {
        return askPublicPort(encrypted -> call(
                node,
                encrypted ? Optional.of(seedTls) : Optional.empty(),
                "status",
                new Discovery.status_args(),
                Discovery.status_result::new,
                result -> result.getSuccess().getReplicas(),
                SEED_TIMEOUT));
    }

    /** Tries this node's own transport (TLS or plain) first, then the other. The request is told whether to encrypt. */
    private <T> CompletionStage<T> askPublicPort(Function<Boolean, CompletionStage<T>> request) {
        return request.apply(encryptsFirst).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            // If no connection was made at all, the other transport cannot help.
            boolean otherWay = cause instanceof OutcomeUnknown || cause.getCause() instanceof SSLException;
            return otherWay
                    ? request.apply(!encryptsFirst)
                            .exceptionallyCompose(same -> CompletableFuture.failedFuture(
                                    Futures.cause(same) instanceof RegistryException reported
                                                    && !(reported instanceof Unreachable)
                                            ? reported
                                            : cause))
                    : CompletableFuture.failedFuture(error);
        });
    }

    private CompletionStage<HostPort> askSeed(HostPort seed, boolean encrypted) {
        return call(
                seed,
                encrypted ? Optional.of(seedTls) : Optional.empty(),
                "memberAddress",
                new Gossip.memberAddress_args()
                        .setCluster(cluster)
                        .setEncrypted(tls.isPresent())
                        .setVersion(ProtocolVersion.CURRENT),
                Gossip.memberAddress_result::new,
                result -> HostPort.parse(result.getSuccess()),
                SEED_TIMEOUT);
    }

    /** Logs a seed's failure once, until the seed responds again. */
    private void note(String seed, @Nullable Throwable error) {
        if (error == null) {
            silent.remove(seed);
            return;
        }
        Throwable cause = Futures.cause(error);
        if (silent.add(seed)) {
            log.warn("seed {}: {}", seed, String.valueOf(cause.getMessage()));
        }
        if (cause instanceof Unauthorized) {
            rejectionListener.accept(new Unauthorized("seed " + seed + " rejected this node: " + cause.getMessage()));
        }
    }

    /** Reports a member that rejects this node. An unreachable member is left to the failure detector. */
    private void noteMember(String member, @Nullable Throwable error) {
        if (error == null) {
            silent.remove(member);
        } else if (Futures.cause(error) instanceof Unauthorized why) {
            if (silent.size() < REJECTIONS_MAX && silent.add(member)) {
                log.warn("the node at {} rejected this node: {}", member, why.getMessage());
            }
            rejectionListener.accept(
                    new Unauthorized("the node at " + member + " rejected this node: " + why.getMessage()));
        }
    }

    private <A extends TBase<?, ?>, F extends TFieldIdEnum, R extends TBase<R, F>, V> CompletionStage<V> call(
            HostPort to,
            Optional<TlsProvider> security,
            String method,
            A arguments,
            Supplier<R> newResult,
            Function<R, V> value,
            Duration timeout) {
        RpcClientConfig config = RpcClientConfig.builder()
                .compact(true)
                .connectTimeout(timeout)
                .callsPendingMax(1)
                .whileDisconnected(RpcClientConfig.WhileDisconnected.FAIL)
                .build();
        RpcClient client = RpcClient.create(
                loops, InetSocketAddress.createUnresolved(to.host().toString(), to.port()), config, security, random);
        return client.call(method, arguments, newResult, timeout)
                .whenComplete((result, error) -> client.closeLater())
                .thenApply(result -> {
                    Optional<RegistryException> refusal = WireErrors.error(result);
                    if (refusal.isPresent()) {
                        throw refusal.get();
                    }
                    return value.apply(result);
                });
    }
}
