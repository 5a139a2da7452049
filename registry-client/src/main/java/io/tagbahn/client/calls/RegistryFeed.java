// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import io.tagbahn.client.Ranking;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticAnswer;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.Watch;
import io.tagbahn.client.WatchListener;
import io.tagbahn.client.Watches;
import io.tagbahn.concurrent.SerialExecutor;
import io.tagbahn.model.Degradable;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.semantics.HostQuery;
import io.tagbahn.semantics.MatchQuery;
import io.tagbahn.semantics.SparqlSelector;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds host lists from a registry watch, so that calls need no lookup of their own. The sink's events arrive one at a time,
 * on threads that the application's listeners and executor cannot hold up. The sink must therefore run no application code.
 */
final class RegistryFeed implements HostFeed {

    private static final Logger log = LoggerFactory.getLogger(RegistryFeed.class);

    /** @param gracePeriod how long the sink retains hosts after an empty list or an outage */
    private record CopySource(SemanticCopy copy, HostQuery query, Duration gracePeriod, BooleanSupplier isInUse) {}

    private final RegistryClient registry;
    private final CallTarget target;

    /** Present if it answers the query instead of the registry. */
    private final Optional<CopySource> source;

    private final WatchFailureLog failureLog = new WatchFailureLog();

    /** The feeds of one caller share it. */
    private final TermWarningLog warningLog;

    private volatile boolean received;
    private @Nullable Watch watch;
    private volatile Runnable askAboutRetained = () -> {};
    private @Nullable ServiceFilter filter;

    RegistryFeed(RegistryClient registry, CallTarget target) {
        this(registry, target, Optional.empty(), new TermWarningLog());
        if (this.target instanceof CallTarget.Selected) {
            throw new InvalidArgument(
                    "target", "the registry cannot run a SPARQL selector; pass a SemanticCopy and the selector");
        }
    }

    RegistryFeed(SemanticCopy copy, HostQuery query, Duration gracePeriod) {
        this(copy, query, gracePeriod, () -> true, new TermWarningLog());
    }

    RegistryFeed(
            SemanticCopy copy,
            HostQuery query,
            Duration gracePeriod,
            BooleanSupplier isInUse,
            TermWarningLog warningLog) {
        this(
                Watches.clientOf(copy),
                targetOf(query),
                Optional.of(new CopySource(copy, query, gracePeriod, isInUse)),
                warningLog);
        Watches.requireRunnable(copy, query);
    }

    private RegistryFeed(
            RegistryClient registry, CallTarget target, Optional<CopySource> source, TermWarningLog warningLog) {
        this.warningLog = warningLog;
        this.source = source;
        RegistryClient serial = registry.withCallbackExecutor(new SerialExecutor(Runnable::run));
        if (target instanceof CallTarget.Namespaced namespaced) {
            this.registry = serial.inNamespace(namespaced.namespace());
            this.target = namespaced.target();
        } else {
            this.registry = serial;
            this.target = target;
        }
    }

    static CallTarget targetOf(HostQuery query) {
        return Objects.requireNonNull(query, "query") instanceof SparqlSelector selector
                ? new CallTarget.Selected(selector)
                : new CallTarget.Meant((MatchQuery) query);
    }

    /** Runs a task after a delay, but not concurrently with an event of the sink. */
    void after(Duration delay, Runnable task) {
        registry.schedule(delay, task);
    }

    @Override
    public synchronized void start(Sink sink) {
        Consumer<Collection<Instance>> withdrawals = Watches.raw(registry).withdrawals(ids -> dropWithdrawn(sink, ids));
        askAboutRetained = () -> withdrawals.accept(sink.retained());
        if (source.isPresent()) {
            watch = inferred(source.get(), sink);
        } else if (target instanceof CallTarget.Named named) {
            filter = new ServiceFilter(registry, named.name(), (instances, complete) -> {
                sink.listed(instances, complete);
                askAboutRetained.run();
            });
            watch = tags(List.of(named.name().toString()), sink, filter::listed);
        } else if (target instanceof CallTarget.Tagged tagged) {
            watch = tags(tagged.tags(), sink, (peers, complete) -> sink.listed(instancesOf(peers), complete));
        } else if (target instanceof CallTarget.Meant meant) {
            watch = semantic(meant.query(), sink);
        } else if (target instanceof CallTarget.Queried queried) {
            watch = query(queried.query(), sink);
        }
    }

    /** A sink retains hosts in case the registry has merely lost them, which does not apply to those that were deregistered or drained. */
    private void dropWithdrawn(Sink sink, Set<InstanceId> withdrawn) {
        sink.withdrawn(sink.retained().stream()
                .map(Instance::id)
                .filter(withdrawn::contains)
                .collect(Collectors.toSet()));
        if (!Watches.raw(registry).isClosed()) {
            askAboutRetained.run();
        }
    }

    @Override
    public boolean isCatchingUp() {
        return source.filter(from -> Watches.isCatchingUp(from.copy(), from.query()))
                .isPresent();
    }

    /** Returns each instance once. One tag lists no instance twice, which saves a pass over a long list. */
    static List<Instance> instancesOf(TagPeers peers) {
        return peers.instances().size() == 1
                ? peers.instances().values().iterator().next()
                : peers.allInstances();
    }

    private static List<Instance> instancesOf(SemanticAnswer answer) {
        return answer.matches().size() == 1 ? answer.matches().get(0).instances() : answer.instances();
    }

    private Watch tags(List<String> tags, Sink sink, BiConsumer<TagPeers, Boolean> deliver) {
        return Watches.raw(registry).watch(tags, listener(sink, deliver, () -> registry.tagDiscoverAsync(tags)));
    }

    private Watch semantic(MatchQuery query, Sink sink) {
        return Watches.raw(registry)
                .watch(query, Optional.empty(), semanticListener(sink, () -> registry.semanticDiscoverAsync(query)));
    }

    private Watch inferred(CopySource from, Sink sink) {
        // A copy falls back on the cache by itself.
        WatchListener<SemanticAnswer> listener = semanticListener(sink, CompletableFuture::new);
        return Watches.raw(registry)
                .watch(
                        from.copy(),
                        from.query(),
                        from.gracePeriod(),
                        from.isInUse(),
                        listener,
                        sink::ranking,
                        sink::withdrawn);
    }

    private WatchListener<SemanticAnswer> semanticListener(
            Sink sink, Supplier<CompletionStage<SemanticAnswer>> fallback) {
        BiConsumer<SemanticAnswer, Boolean> deliver = (answer, complete) -> {
            report(answer.diagnostics(), sink);
            sink.listed(instancesOf(answer), complete);
        };
        return listener(sink, deliver, fallback);
    }

    private Watch query(InstanceQuery query, Sink sink) {
        return Watches.raw(registry)
                .watch(
                        query,
                        listener(
                                sink,
                                (result, complete) -> {
                                    report(result.diagnostics(), sink);
                                    sink.ranked(result.instances(), complete);
                                },
                                () -> registry.queryAsync(query)));
    }

    private void report(List<String> diagnostics, Sink sink) {
        sink.warned(warningLog.report(target, diagnostics));
    }

    /** @param deliver passes a result, and whether it is complete, to the sink */
    private <A extends Degradable> WatchListener<A> listener(
            Sink sink, BiConsumer<A, Boolean> deliver, Supplier<CompletionStage<A>> fallback) {
        return new WatchListener<>() {
            @Override
            public void changed(A answer) {
                received = true;
                failureLog.answered();
                deliver.accept(answer, !answer.mayBeIncomplete());
                askAboutRetained.run();
            }

            @Override
            public void recovered() {
                sink.recovered();
            }

            @Override
            public void restarted() {
                sink.restarted();
            }

            @Override
            public void failed(RegistryException error) {
                if (Watches.raw(registry).isClosed()) {
                    sink.ended(error);
                    return;
                }
                // Warn: unlike an outage, this does not end by itself, and the retained list would hide it.
                if ((error instanceof Unauthorized || error instanceof NotFound || error instanceof InvalidArgument)
                        && failureLog.refused(registry.ticker().getAsLong())) {
                    log.warn(
                            "{} watch the hosts of {}: {}",
                            error instanceof Unauthorized ? "not authorized to" : "cannot",
                            target,
                            error.getMessage());
                } else {
                    log.debug("cannot watch the hosts of {}: {}", target, error.getMessage());
                }
                if (received && error instanceof NotFound) {
                    sink.ranking(Ranking.NONE);
                    sink.listed(List.of(), true); // the namespace has been deleted, and its instances with it
                }
                sink.unavailable(error);
                if (received) {
                    return; // keep the last list
                }
                // Fall back on a result in the client's cache, if there is one.
                fallback.get().thenAccept(answer -> {
                    if (!received) {
                        deliver.accept(answer, false);
                        sink.unavailable(error); // a list would otherwise mean that the registry has responded
                    }
                });
            }
        };
    }

    @Override
    public synchronized void close() {
        Watch running = watch;
        if (running != null) {
            running.close();
        }
        if (filter != null) {
            filter.close();
        }
        askAboutRetained = () -> {};
    }
}
