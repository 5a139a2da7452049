// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.thesis;

import io.tagbahn.bench.harness.RetryOnOverload;
import io.tagbahn.bench.harness.WireCall;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.net.EventLoops;
import io.tagbahn.rpc.RpcClient;
import io.tagbahn.rpc.RpcClientConfig;
import io.tagbahn.thrift.Discovery;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;

/** Builds and sends the Thrift calls of each experiment. Cold and warm runs share it, so they send the same bytes. */
final class Workload {

    static final int BATCH = 30;
    private static final int LOOKED_UP = 100;
    private static final int CALLS_PENDING_MAX = 4_096;

    /** Characters that the Thrift API rejects in a service name. */
    private static final String NOT_IN_NAMES = "[<>\"{}|\\\\^`]";

    private static final int NAME_CHARS_MAX = 120;
    private static final HostPort ADDRESS = HostPort.parse("10.0.0.1:8080");
    private static final ServiceName SERVICE = new ServiceName("bench");

    /** Calls that are timed as a whole. Steps run in order; the calls within a step run in parallel. */
    record Steps(List<List<WireCall<?, ?>>> inOrder) {

        static Steps one(WireCall<?, ?> call) {
            return new Steps(List.of(List.of(call)));
        }

        static Steps parallel(List<WireCall<?, ?>> calls) {
            return new Steps(List.of(calls));
        }

        WireCall<?, ?> first() {
            return inOrder.get(0).get(0);
        }
    }

    private final List<Tag> tags;
    private final List<ServiceName> names;
    private final List<ServiceName> lookedUp;
    private final AtomicInteger retries = new AtomicInteger();
    private final AtomicLong generation = new AtomicLong(1);

    Workload(List<Tag> tags) {
        this.tags = tags;
        this.names = namesOf(tags);
        this.lookedUp = names.subList(0, Math.min(LOOKED_UP, names.size()));
    }

    /** Derives one unique service name of similar length from each tag. */
    static List<ServiceName> namesOf(List<Tag> tags) {
        List<ServiceName> names = new ArrayList<>();
        for (int i = 0; i < tags.size(); i++) {
            String text = tags.get(i).spelling().replaceAll(NOT_IN_NAMES, "");
            int end = text.offsetByCodePoints(0, Math.min(NAME_CHARS_MAX, text.codePointCount(0, text.length())));
            names.add(new ServiceName(i + " " + text.substring(0, end).strip()));
        }
        return names;
    }

    /** Creates a single connection that allows all parallel calls of an experiment to be pending at once. */
    static RpcClient connect(EventLoops loops, InetSocketAddress address) {
        RpcClientConfig config =
                RpcClientConfig.builder().callsPendingMax(CALLS_PENDING_MAX).build();
        return RpcClient.create(loops, address, config, new SplittableRandom(1));
    }

    static RpcClient connect(EventLoops loops, HostPort address) {
        return connect(loops, InetSocketAddress.createUnresolved(address.host().toString(), address.port()));
    }

    Steps steps(Experiment experiment) {
        long next = generation.incrementAndGet();
        return switch (experiment) {
            case REGISTER_SINGLE -> register(names, next);
            case REGISTER_BATCHES -> batches(next);
            case REGISTER_AT_ONCE -> Steps.one(register(tags, RegisterMode.REPLACE, next));
            case DISCOVER_SINGLE ->
                Steps.parallel(lookedUp.stream()
                        .<WireCall<?, ?>>map(WireCall::discover)
                        .toList());
            case DISCOVER_AT_ONCE ->
                Steps.one(WireCall.tagDiscover(
                        lookedUp.stream().map(ServiceName::value).toList()));
            case LIST -> Steps.one(WireCall.serviceNames());
            case CONSUMER_FLOW -> throw new IllegalArgumentException(experiment + " uses the client library");
        };
    }

    /** Registers only the names that the lookups ask for. */
    Steps registerLookedUp() {
        return register(lookedUp, generation.incrementAndGet());
    }

    private static Steps register(List<ServiceName> some, long next) {
        return Steps.parallel(some.stream()
                .<WireCall<?, ?>>map(name -> WireCall.register(name, ADDRESS, List.of(), RegisterMode.REPLACE, next))
                .toList());
    }

    private Steps batches(long next) {
        List<WireCall<?, ?>> later = new ArrayList<>();
        for (int from = BATCH; from < tags.size(); from += BATCH) {
            later.add(register(tags.subList(from, Math.min(from + BATCH, tags.size())), RegisterMode.ADD, next));
        }
        WireCall<?, ?> first = register(tags.subList(0, Math.min(BATCH, tags.size())), RegisterMode.REPLACE, next);
        return new Steps(List.of(List.of(first), later));
    }

    private static WireCall<?, ?> register(List<Tag> some, RegisterMode mode, long generation) {
        return WireCall.register(SERVICE, ADDRESS, some, mode, generation);
    }

    /** Undoes {@link Experiment#REGISTER_SINGLE}. */
    Steps deregisterNames() {
        return Steps.parallel(names.stream()
                .<WireCall<?, ?>>map(name -> WireCall.deregister(name, ADDRESS))
                .toList());
    }

    /** Undoes a registration of tags. */
    Steps deregisterTags() {
        return Steps.one(WireCall.deregister(SERVICE, ADDRESS));
    }

    /** Fails if a lookup or listing is incomplete, so that a fast but wrong response never becomes a result. */
    void verify(TBase<?, ?> response) {
        if (response instanceof Discovery.tagDiscover_result found
                && found.getSuccess().getPeersSize() != lookedUp.size()) {
            throw new IllegalStateException(
                    "found " + found.getSuccess().getPeersSize() + " of " + lookedUp.size() + " names");
        }
        // More is fine: an owner that was too busy applies a deregistration a moment later.
        if (response instanceof Discovery.serviceNames_result listed
                && listed.getSuccess().getServiceNamesSize() < tags.size() + 1) {
            throw new IllegalStateException(
                    "listed " + listed.getSuccess().getServiceNamesSize() + " of " + (tags.size() + 1) + " entries");
        }
    }

    /** The number of calls retried so far because a node was busy. */
    int retries() {
        return retries.get();
    }

    /** Sends the calls, waits for all of them and returns the first response. */
    TBase<?, ?> send(Steps steps, RpcClient client) {
        List<CompletableFuture<? extends TBase<?, ?>>> all = new ArrayList<>();
        for (List<WireCall<?, ?>> step : steps.inOrder()) {
            List<CompletableFuture<? extends TBase<?, ?>>> parallel = new ArrayList<>();
            step.forEach(call -> parallel.add(withRetries(call, client)));
            CompletableFuture.allOf(parallel.toArray(CompletableFuture[]::new)).join();
            all.addAll(parallel);
        }
        return all.get(0).join();
    }

    private <R extends TBase<R, F>, F extends TFieldIdEnum> CompletableFuture<R> withRetries(
            WireCall<R, F> call, RpcClient client) {
        return RetryOnOverload.on(() -> call.on(client), () -> {
            retries.incrementAndGet();
            // The call may have been partly applied; only a newer generation replaces that state.
            return call.renewed(generation.incrementAndGet()).on(client);
        });
    }
}
