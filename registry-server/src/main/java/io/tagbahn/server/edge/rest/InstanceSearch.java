// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Where;
import io.tagbahn.server.edge.http.Problems;
import io.tagbahn.server.limits.ResponseMemory;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.protocol.IsolationMarking;
import io.tagbahn.server.service.Services;
import io.tagbahn.server.service.lookup.DiscoverResult;
import io.tagbahn.server.service.lookup.DiscoveryService;
import io.tagbahn.server.service.lookup.PeersByTag;
import io.tagbahn.server.service.lookup.RegistrationsService;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Finds instances in a given status. The index has only those that are up, so others take a scan of all registrations. */
final class InstanceSearch {

    /** The maximum number of registrations read for one response. */
    private static final int INSTANCES_MAX = 100_000;

    /** The approximate heap for one collected instance. Its strings are shared with the store or are small. */
    private static final int INSTANCE_BYTES = 256;
    /** The maximum number of tags in a scan. Each can return every instance. */
    private static final int TAGS_MAX = 16;

    private final DiscoveryService discovery;
    private final RegistrationsService registrations;
    private final IsolationMarking marking;

    InstanceSearch(Services services, IsolationMarking marking) {
        this.discovery = services.discovery();
        this.registrations = services.registrations();
        this.marking = marking;
    }

    CompletionStage<DiscoverResult> all(InstanceStatus status, CallContext context) {
        return collect(Optional.empty(), status, context);
    }

    /** @param wanted decides whether the lookup falls back; the caller still filters the result */
    CompletionStage<DiscoverResult> byService(
            String service, InstanceStatus status, Where wanted, CallContext context) {
        return status == InstanceStatus.UP
                ? discovery.with(marking).instancesOf(service, wanted, context)
                : collect(Optional.of(new ServiceName(service)), status, context);
    }

    /** Returns the service's instances that have all of the tags. */
    CompletionStage<DiscoverResult> byService(
            String service, List<String> tags, InstanceFilter filter, CallContext context) {
        CompletionStage<DiscoverResult> found = byService(service, filter.statusOrUp(), filter.where(), context);
        if (tags.isEmpty()) {
            return found;
        }
        return found.thenCompose(named -> {
            Map<String, String> conditions = new HashMap<>(filter.where().conditions());
            conditions.put("service", service);
            Where wanted = new Where(conditions);
            CompletionStage<PeersByTag> byTag = filter.statusOrUp() == InstanceStatus.UP
                    ? discovery.with(marking).tagDiscoverAll(service, tags, wanted, context)
                    : byTags(tags, filter.statusOrUp(), wanted, context);
            return byTag.exceptionally(Problems.ifNoPeers(new PeersByTag(Map.of(), DegradedReason.NONE)))
                    .thenApply(tagged -> intersection(service, named, tags, tagged));
        });
    }

    /** The instances come from the lookup of the tags, which may have gone further down the fallback list. */
    private static DiscoverResult intersection(
            String service, DiscoverResult named, List<String> tags, PeersByTag tagged) {

        List<InstanceView> left = new ArrayList<>(tagged.peers().getOrDefault(tags.get(0), List.of()));
        left.removeIf(peer -> !peer.instance().serviceName().value().equals(service));
        for (String tag : tags) {
            Set<InstanceId> carrying = new HashSet<>();
            tagged.peers()
                    .getOrDefault(tag, List.of())
                    .forEach(peer -> carrying.add(peer.instance().id()));
            left.removeIf(peer -> !carrying.contains(peer.instance().id()));
        }
        return new DiscoverResult(left, named.degradedReason().worst(tagged.degradedReason()));
    }

    CompletionStage<PeersByTag> byTags(List<String> tags, InstanceStatus status, Where wanted, CallContext context) {
        if (status == InstanceStatus.UP) {
            return discovery.with(marking).tagDiscover(tags, wanted, context);
        }
        if (tags.size() > TAGS_MAX) {
            throw new InvalidArgument(
                    "tags", "must contain at most " + TAGS_MAX + " tags if status is not up, got " + tags.size());
        }
        List<Tag> parsed = Tag.parseAll("tags", tags);
        Map<String, List<InstanceView>> byEntry = new HashMap<>();
        parsed.forEach(tag -> byEntry.put(tag.spelling(), new ArrayList<>()));
        Consumer<RegistrationView> collector = each -> byEntry.forEach((entry, found) -> {
            if (each.instance().serviceName().value().equals(entry)
                    || each.tags().contains(entry)) {
                found.add(view(each));
            }
        });
        return scan(Optional.empty(), status, collector, context).thenApply(degraded -> {
            Map<String, List<InstanceView>> found = new LinkedHashMap<>();
            for (int i = 0; i < tags.size(); i++) {
                found.put(tags.get(i), byEntry.getOrDefault(parsed.get(i).spelling(), List.of()));
            }
            found.values().removeIf(List::isEmpty);
            return new PeersByTag(found, degraded);
        });
    }

    private static InstanceView view(RegistrationView registration) {
        return new InstanceView(registration.effective());
    }

    private CompletionStage<DiscoverResult> collect(
            Optional<ServiceName> service, InstanceStatus status, CallContext context) {
        List<InstanceView> found = new ArrayList<>();
        return scan(service, status, each -> found.add(view(each)), context)
                .thenApply(degraded -> new DiscoverResult(found, degraded));
    }

    private CompletionStage<DegradedReason> scan(
            Optional<ServiceName> service,
            InstanceStatus status,
            Consumer<RegistrationView> collector,
            CallContext context) {
        AtomicInteger scanned = new AtomicInteger();
        ResponseMemory memory = new ResponseMemory();
        Consumer<RegistrationView> bounded = each -> {
            if (scanned.incrementAndGet() > INSTANCES_MAX) {
                throw status == InstanceStatus.UP
                        ? new InvalidArgument(
                                "service", "too many registrations for one response; filter by service or tag")
                        : new InvalidArgument(
                                "status", "too many registrations to search at once; page through /v1/instances");
            }
            memory.add(INSTANCE_BYTES);
            collector.accept(each);
        };
        return registrations
                .forEach(new InstanceSelector(service, Optional.of(status), false), marking, bounded, context)
                .whenComplete((degraded, error) -> memory.close());
    }
}
