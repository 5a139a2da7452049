// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static org.awaitility.Awaitility.await;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext;
import io.grpc.internal.GrpcUtil;
import io.tagbahn.client.RegistryClient;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;

/** The channel side of a resolver, with DNS and time controlled by the test. */
final class TestingChannel extends NameResolver.Listener2 implements AutoCloseable {

    private final Queue<NameResolver.ResolutionResult> results = new ConcurrentLinkedQueue<>();
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private final SynchronizationContext context = new SynchronizationContext((thread, error) -> {
        throw new AssertionError(error);
    });
    private final NameResolver resolver;

    /** @param dns IP addresses by host name */
    TestingChannel(String registries, String uri, Map<String, String> dns) {
        NameResolver.Args args = NameResolver.Args.newBuilder()
                .setDefaultPort(443)
                .setProxyDetector(GrpcUtil.NOOP_PROXY_DETECTOR)
                .setSynchronizationContext(context)
                .setScheduledExecutorService(timer)
                .setServiceConfigParser(new NameResolver.ServiceConfigParser() {
                    @Override
                    public NameResolver.ConfigOrError parseServiceConfig(Map<String, ?> config) {
                        return NameResolver.ConfigOrError.fromConfig(config);
                    }
                })
                .build();
        TagbahnTarget target = TagbahnTarget.parse(URI.create(uri));
        Addresses addresses = new Addresses(target.port(), 0, host -> {
            String address = dns.get(host);
            if (address == null) {
                throw new UnknownHostException(host);
            }
            return InetAddress.getAllByName(address);
        });
        SharedRegistries shared = new SharedRegistries(RegistryClient::connect);
        resolver = new TagbahnNameResolver(target, () -> shared.borrow(registries), args, addresses);
        context.execute(this::start);
    }

    private void start() {
        resolver.start(this);
    }

    @Override
    public void onResult(NameResolver.ResolutionResult result) {
        results.add(result);
    }

    @Override
    public void onError(Status error) {
        throw error.asRuntimeException();
    }

    /** The next addresses that the resolver reports, sorted. */
    List<String> nextAddresses() {
        return next().getValue().stream()
                .flatMap(group -> group.getAddresses().stream())
                .map(Object::toString)
                .sorted()
                .toList();
    }

    Status nextError() {
        return next().getStatus();
    }

    private StatusOr<List<EquivalentAddressGroup>> next() {
        await().until(() -> !results.isEmpty());
        return results.remove().getAddressesOrError();
    }

    /** Runs the scheduled tasks. */
    void passTime() {
        List.copyOf(timer.getQueue()).forEach(Runnable::run);
    }

    void refresh() {
        context.execute(resolver::refresh);
    }

    @Override
    public void close() {
        context.execute(resolver::shutdown);
        timer.shutdownNow();
    }
}
