// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.calls.BreakerConfig;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.client.internal.calls.HttpRules;
import io.tagbahn.client.internal.calls.ProbeSchedule;
import io.tagbahn.client.internal.calls.ProbeSchedule.Prospect;
import io.tagbahn.client.internal.hosts.Ranking;
import io.tagbahn.client.internal.hosts.RefusedHosts;
import io.tagbahn.client.internal.hosts.UriHosts;
import io.tagbahn.model.Instance;
import io.tagbahn.text.Causes;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.function.ServerResponse;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Keeps the requests of one service away from hosts that are unreachable. Under a selection with a {@code LIMIT}, it also passes over the
 * hosts whose breakers are open, and moves on to the backups. It learns of failures from Spring's load balancer. Thread-safe.
 */
final class BackupFailover implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    private static final Logger log = LoggerFactory.getLogger(BackupFailover.class);

    /** Beyond this number, the outcomes of the requests in flight are ignored, because a custom client may never report them. */
    private static final int IN_FLIGHT_MAX = 10_000;

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private static final boolean HAS_MVC = ClassUtils.isPresent(
            "org.springframework.web.servlet.function.ServerResponse", BackupFailover.class.getClassLoader());

    /** Identifies a host even if a gateway has wrapped its instance. */
    private record Address(String host, int port) {
        Address(ServiceInstance instance) {
            this(TagbahnServiceInstance.registeredHost(instance), instance.getPort());
        }
    }

    private record Host(ServiceInstance instance, String provider, HostHealth health) {}

    /** @param tiers the selected hosts, and then each backup */
    private record Hosts(
            List<ServiceInstance> selected, Ranking ranking, List<List<Host>> tiers, Map<Address, Host> byAddress) {}

    private final String serviceId;
    private final Supplier<Ranking> rankings;
    private final RefusedHosts refused;
    private final LongSupplier nanos;
    private final ProbeSchedule probes;
    /** Keyed by identity, because Spring's requests can be equal, and can change. */
    private final IdentityHashMap<Request<?>, HostHealth.Attempt> inFlight =
            new IdentityHashMap<>(); // guarded by itself

    private volatile long checkedNanos;
    private volatile Hosts hosts = new Hosts(List.of(), Ranking.NONE, List.of(), Map.of());

    BackupFailover(String serviceId, Supplier<Ranking> rankings, RefusedHosts refused, LongSupplier nanos) {
        this.refused = refused;
        this.serviceId = serviceId;
        this.rankings = rankings;
        this.nanos = nanos;
        this.checkedNanos = nanos.getAsLong();
        this.probes = new ProbeSchedule(BreakerConfig.defaults(), nanos);
    }

    /** Returns the {@link #candidates} in a form that Spring can call, passing over those whose address another service has taken. */
    Mono<List<ServiceInstance>> callable(List<ServiceInstance> selected) {
        return callable(selected, Set.of());
    }

    private Mono<List<ServiceInstance>> callable(List<ServiceInstance> selected, Set<ServiceInstance> excluded) {
        List<ServiceInstance> candidates = candidates(selected, excluded);
        if (candidates.stream()
                .map(BackupFailover::instanceOf)
                .allMatch(host -> UriHosts.accepts(host.address()) && !refused.follows(host))) {
            return Mono.just(candidates);
        }
        return Flux.fromIterable(candidates)
                .flatMapSequential(this::prepare)
                .collectList()
                .flatMap(prepared -> {
                    if (!prepared.isEmpty()) {
                        return Mono.just(prepared);
                    }
                    Set<ServiceInstance> more = new HashSet<>(excluded);
                    more.addAll(candidates);
                    return callable(selected, more);
                });
    }

    private static Instance instanceOf(ServiceInstance candidate) {
        return ((TagbahnServiceInstance) candidate).instance();
    }

    /** Is empty if the host must not be called, or cannot be. */
    private Mono<ServiceInstance> prepare(ServiceInstance candidate) {
        Instance host = instanceOf(candidate);
        Mono<ServiceInstance> usable = UriHosts.accepts(host.address())
                ? Mono.just(candidate)
                : Mono.fromCallable(() -> resolve((TagbahnServiceInstance) candidate))
                        .subscribeOn(Schedulers.boundedElastic());
        return Monos.of(() -> refused.isDisplaced(host)).flatMap(isDisplaced -> {
            if (isDisplaced) {
                healthOf(candidate).ifPresent(HostHealth::markUnreachable);
            } else if (healthOf(candidate).filter(HostHealth::isReachable).isPresent()) {
                refused.answered(
                        host); // the balancer may never choose it, and every request would wait for the registry
            }
            return isDisplaced ? Mono.empty() : usable;
        });
    }

    private Optional<HostHealth> healthOf(ServiceInstance candidate) {
        return Optional.ofNullable(hosts.byAddress().get(new Address(candidate)))
                .map(Host::health);
    }

    private @Nullable ServiceInstance resolve(TagbahnServiceInstance candidate) {
        try {
            return candidate.at(UriHosts.usable(candidate.instance().address(), candidate.isSecure()));
        } catch (UnknownHostException e) {
            if (healthOf(candidate).map(HostHealth::markUnreachable).orElse(true)) {
                log.warn("cannot call {}: {}", candidate.getInstanceId(), e.toString());
            }
            return null;
        }
    }

    /** Returns the hosts among which Spring may choose for the next request. Failing hosts are better than none. */
    List<ServiceInstance> candidates(List<ServiceInstance> selected, Set<ServiceInstance> excluded) {
        checkOverdue();
        List<List<Host>> tiers = without(excluded, tiersOf(selected, rankings.get()));
        for (int priority = 0; priority < tiers.size(); priority++) {
            List<Host> tier = tiers.get(priority);
            List<ServiceInstance> usable =
                    nextProbe(tier).map(List::of).orElseGet(() -> matching(tier, HostHealth::isAvailable));
            if (!usable.isEmpty()) {
                List<List<Host>> reached = tiers.subList(0, priority + 1);
                probes.countCall(provider -> reached.stream()
                        .flatMap(List::stream)
                        .anyMatch(host -> host.provider().equals(provider)));
                return usable;
            }
        }
        probes.endWaits(provider -> true);
        return tiers.stream()
                .map(tier -> matching(tier, HostHealth::isReachable))
                .filter(reachable -> !reachable.isEmpty())
                .findFirst()
                .orElseGet(() -> selected.stream()
                        .filter(host -> !excluded.contains(host))
                        .toList());
    }

    private static List<List<Host>> without(Set<ServiceInstance> excluded, List<List<Host>> tiers) {
        return excluded.isEmpty()
                ? tiers
                : tiers.stream()
                        .map(tier -> tier.stream()
                                .filter(host -> !excluded.contains(host.instance()))
                                .toList())
                        .toList();
    }

    private void checkOverdue() {
        long now = nanos.getAsLong();
        if (now - checkedNanos >= CHECK_INTERVAL.toNanos()) {
            checkedNanos = now;
            synchronized (inFlight) {
                inFlight.values().forEach(HostHealth.Attempt::checkOverdue);
            }
        }
    }

    private static List<ServiceInstance> matching(List<Host> tier, Predicate<HostHealth> isUsable) {
        return tier.stream()
                .filter(host -> isUsable.test(host.health()))
                .map(Host::instance)
                .toList();
    }

    /** Reserves a probe of the host whose turn it is, if one is due. */
    private Optional<ServiceInstance> nextProbe(List<Host> tier) {
        return tier.stream()
                .filter(host -> host.health().needsProbe() && !probes.holds(host.provider(), Prospect.FAILING))
                .min((one, other) ->
                        Long.signum(one.health().probedNanos() - other.health().probedNanos()))
                .filter(host -> host.health().tryReserveProbe(host.provider()))
                .map(Host::instance);
    }

    private synchronized List<List<Host>> tiersOf(List<ServiceInstance> selected, Ranking ranking) {
        if (!selected.equals(hosts.selected()) || !ranking.equals(hosts.ranking())) {
            Map<Address, Host> byAddress = new HashMap<>();
            List<List<Host>> tiers = new ArrayList<>();
            List<TagbahnServiceInstance> listed =
                    selected.stream().map(TagbahnServiceInstance.class::cast).toList();
            Set<Instance> best = Set.copyOf(ranking.withoutBackups(
                    listed.stream().map(TagbahnServiceInstance::instance).toList()));
            tiers.add(listed.stream()
                    .filter(each -> best.contains(each.instance()))
                    .map(each -> track(each, ranking, byAddress))
                    .toList());
            for (List<Instance> backup : ranking.filter(Instance::canTakeCalls).backups()) {
                tiers.add(backup.stream()
                        .map(each -> track(TagbahnServiceInstance.of(serviceId, each), ranking, byAddress))
                        .toList());
            }
            hosts.byAddress().forEach((address, host) -> {
                if (!byAddress.containsKey(address)) {
                    probes.forget(host.health());
                }
            });
            hosts = new Hosts(selected, ranking, tiers, byAddress);
        }
        return hosts.tiers();
    }

    /** Carries what is known of a host over into a new map. */
    private Host track(TagbahnServiceInstance instance, Ranking ranking, Map<Address, Host> byAddress) {
        Address address = new Address(instance);
        Host known = byAddress.getOrDefault(address, hosts.byAddress().get(address));
        HostHealth health =
                known == null ? new HostHealth(instance.instance().address(), refused, nanos, probes) : known.health();
        Host host = new Host(instance, ranking.providerOf(instance.instance()), health);
        byAddress.putIfAbsent(address, host);
        return host;
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> choice) {
        Hosts known = hosts;
        Host host = choice.hasServer() ? known.byAddress().get(new Address(choice.getServer())) : null;
        if (host == null) {
            return;
        }
        HostHealth.Attempt attempt = host.health()
                .start(
                        instanceOf(host.instance()),
                        host.provider(),
                        known.ranking().hasLimit());
        synchronized (inFlight) {
            if (inFlight.size() >= IN_FLIGHT_MAX) {
                inFlight.clear();
            }
            inFlight.put(request, attempt);
        }
        Cancellation.of(request)
                .ifPresent(cancellation -> cancellation.thenRun(() -> end(request, FailureKind.CALLER_FAILED)));
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        end(completion.getLoadBalancerRequest(), outcomeOf(completion));
    }

    private void end(Request<?> request, FailureKind outcome) {
        HostHealth.Attempt attempt;
        synchronized (inFlight) {
            attempt = inFlight.remove(request);
        }
        if (attempt != null) {
            attempt.ended(outcome);
        }
    }

    private static FailureKind outcomeOf(CompletionContext<Object, ServiceInstance, Object> completion) {
        if (completion.getThrowable() != null) {
            // The outcome causes no retry, so a failed handshake can mark the host as unreachable without proof that
            // nothing was sent.
            return Causes.include(completion.getThrowable(), SSLHandshakeException.class)
                    ? FailureKind.NOT_SENT
                    : FailureKind.of(completion.getThrowable());
        } else if (completion.getClientResponse() instanceof ClientHttpResponse) {
            return FailureKind.HOST_FAILED; // Spring passes the raw response only if it could not read the status
        }
        HttpStatusCode status = null;
        if (completion.getClientResponse() instanceof ResponseData response) {
            status = response.getHttpStatus();
        } else if (HAS_MVC) {
            status = Mvc.statusOf(completion.getClientResponse());
        }
        return status == null ? FailureKind.ANSWERED : HttpRules.kindOf(status.value());
    }

    /** Reads the responses of Spring Cloud Gateway Web MVC. It is a class of its own, because Spring MVC is optional. */
    private static final class Mvc {
        static @Nullable HttpStatusCode statusOf(@Nullable Object response) {
            return response instanceof ServerResponse served ? served.statusCode() : null;
        }
    }
}
