// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.spring;

import io.tagbahn.client.Ranking;
import io.tagbahn.client.calls.FailureKind;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/**
 * Moves the requests of a selection with a {@code LIMIT} to its backups while the selected hosts fail. It learns of failures from
 * Spring's load balancer, and leaves every other service alone. Thread-safe.
 */
final class BackupFailover implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {

    private record Host(ServiceInstance instance, HostHealth health) {}

    /** @param tiers the selected hosts, and then each backup */
    private record Hosts(
            List<ServiceInstance> selected,
            Ranking ranking,
            List<List<Host>> tiers,
            Map<HostPort, HostHealth> health) {}

    private final String serviceId;
    private final Supplier<Ranking> rankings;
    private final LongSupplier nanos;
    private volatile Hosts hosts = new Hosts(List.of(), Ranking.NONE, List.of(), Map.of());

    BackupFailover(String serviceId, Supplier<Ranking> rankings, LongSupplier nanos) {
        this.serviceId = serviceId;
        this.rankings = rankings;
        this.nanos = nanos;
    }

    /** Returns the hosts among which Spring may choose for the next request. Failing hosts are better than none. */
    List<ServiceInstance> candidates(List<ServiceInstance> selected) {
        Ranking ranking = rankings.get();
        if (ranking.equals(Ranking.NONE)) {
            return selected;
        }
        List<List<Host>> tiers = tiersOf(selected, ranking);
        return best(tiers, HostHealth::isAvailable)
                .or(() -> best(tiers, HostHealth::isReachable))
                .orElse(selected);
    }

    private static Optional<List<ServiceInstance>> best(List<List<Host>> tiers, Predicate<HostHealth> isUsable) {
        return tiers.stream()
                .map(tier -> tier.stream()
                        .filter(host -> isUsable.test(host.health()))
                        .map(Host::instance)
                        .toList())
                .filter(usable -> !usable.isEmpty())
                .findFirst();
    }

    private synchronized List<List<Host>> tiersOf(List<ServiceInstance> selected, Ranking ranking) {
        if (!selected.equals(hosts.selected()) || !ranking.equals(hosts.ranking())) {
            Map<HostPort, HostHealth> health = new HashMap<>();
            List<List<Host>> tiers = new ArrayList<>();
            tiers.add(selected.stream()
                    .map(each -> track((TagbahnServiceInstance) each, health))
                    .toList());
            for (List<Instance> backup : ranking.filter(Instance::canTakeCalls).backups()) {
                tiers.add(backup.stream()
                        .map(each -> track(TagbahnServiceInstance.of(serviceId, each), health))
                        .toList());
            }
            hosts = new Hosts(selected, ranking, tiers, health);
        }
        return hosts.tiers();
    }

    /** Carries what is known of a host over into a new map. */
    private Host track(TagbahnServiceInstance host, Map<HostPort, HostHealth> health) {
        return new Host(
                host,
                health.computeIfAbsent(
                        host.instance().address(),
                        address -> hosts.health().getOrDefault(address, new HostHealth(address, nanos))));
    }

    @Override
    public void onStart(Request<Object> request) {}

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> choice) {
        healthOf(choice).ifPresent(HostHealth::started);
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> completion) {
        healthOf(completion.getLoadBalancerResponse()).ifPresent(health -> health.ended(outcomeOf(completion)));
    }

    private Optional<HostHealth> healthOf(@Nullable Response<ServiceInstance> choice) {
        return choice != null && choice.getServer() instanceof TagbahnServiceInstance host
                ? Optional.ofNullable(hosts.health().get(host.instance().address()))
                : Optional.empty();
    }

    private static FailureKind outcomeOf(CompletionContext<Object, ServiceInstance, Object> completion) {
        if (completion.getThrowable() != null) {
            return FailureKind.of(completion.getThrowable());
        } else if (completion.getClientResponse() instanceof ClientHttpResponse) {
            return FailureKind.HOST_FAILED; // Spring passes the raw response only if it could not read the status
        }
        HttpStatusCode status =
                completion.getClientResponse() instanceof ResponseData response ? response.getHttpStatus() : null;
        if (status != null && status.is5xxServerError()) {
            return FailureKind.HOST_FAILED;
        }
        return HttpStatus.TOO_MANY_REQUESTS.equals(status) ? FailureKind.REJECTED : FailureKind.ANSWERED;
    }
}
