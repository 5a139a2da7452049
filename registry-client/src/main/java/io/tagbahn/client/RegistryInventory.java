// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.client.internal.runtime.ClientRuntime;
import io.tagbahn.client.internal.transport.Failures;
import io.tagbahn.client.internal.transport.InventoryNode;
import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.model.CallerList;
import io.tagbahn.model.CallersQuery;
import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceSelector;
import io.tagbahn.model.InstancesPage;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.ListedOverride;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.ServicesPage;
import io.tagbahn.model.ServicesQuery;
import io.tagbahn.semantics.Lookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Lists services and instances with their health, including those that lookups omit. Obtain it from {@link RegistryClient#inventory}. Thread-safe.
 *
 * <p>Methods without {@code Async} block for at most {@code call.readTimeout} and throw a {@link RegistryException} on failure.
 */
public final class RegistryInventory {

    /** The most ids in one call of {@link #withdrawnAsync}. */
    public static final int WITHDRAWN_IDS_MAX = InventoryNode.WITHDRAWN_IDS_MAX;

    private static final int FOUND_IDS_MAX = 100;
    private static final int LISTED_MAX = 1_000_000;

    private final ClientRuntime runtime;
    private final Function<RegistryNode, InventoryNode> listings;

    RegistryInventory(ClientRuntime runtime) {
        this(runtime, RegistryNode::inventory);
    }

    private RegistryInventory(ClientRuntime runtime, Function<RegistryNode, InventoryNode> listings) {
        this.runtime = runtime;
        this.listings = listings;
    }

    /**
     * Returns a view whose listings count as complete if all that they may lack are the registrations at nodes that are cut off. That can last
     * for as long as a node is down, and a copy of the registry must not stand still meanwhile.
     *
     * @hidden
     */
    @Internal
    public RegistryInventory ignoringIsolation() {
        return new RegistryInventory(runtime, node -> node.inventory().ignoringIsolation());
    }

    /** Returns a page of services with their numbers of instances. Plain tags are not services. */
    public ServicesPage services(ServicesQuery query) {
        return runtime.awaitRead(readServices(query));
    }

    /** Asynchronous version of {@link #services}. */
    public CompletionStage<ServicesPage> servicesAsync(ServicesQuery query) {
        return runtime.callbacks().on(readServices(query));
    }

    private CompletableFuture<ServicesPage> readServices(ServicesQuery query) {
        return runtime.calls().read((node, context) -> listings.apply(node).services(query, context));
    }

    /**
     * Returns a page of at most 1,000 selected instances.
     *
     * @param cursor the {@code nextCursor} of the previous page
     */
    public InstancesPage instances(InstanceSelector selector, Optional<String> cursor) {
        return runtime.awaitRead(readInstances(selector, cursor));
    }

    /** Returns the first page of at most 1,000 selected instances. */
    public InstancesPage instances(InstanceSelector selector) {
        return instances(selector, Optional.empty());
    }

    /** Asynchronous version of {@link #instances(InstanceSelector, Optional)}. */
    public CompletionStage<InstancesPage> instancesAsync(InstanceSelector selector, Optional<String> cursor) {
        return runtime.callbacks().on(readInstances(selector, cursor));
    }

    private CompletableFuture<InstancesPage> readInstances(InstanceSelector selector, Optional<String> cursor) {
        return runtime.calls().read((node, context) -> listings.apply(node).instances(selector, cursor, context));
    }

    /**
     * Returns those of the instances that are registered, whatever their status. Makes one call for every 100 ids.
     *
     * @throws RegistryException {@code NotReady} if an instance may be missing from the result
     */
    public List<ListedInstance> find(Collection<InstanceId> ids) {
        List<InstanceId> requested = List.copyOf(ids);
        List<ListedInstance> found = new ArrayList<>();
        for (int from = 0; from < requested.size(); from += FOUND_IDS_MAX) {
            List<InstanceId> part = requested.subList(from, Math.min(requested.size(), from + FOUND_IDS_MAX));
            InstancesPage page = runtime.awaitRead(
                    runtime.calls().read((node, context) -> node.inventory().find(part, context)));
            if (page.nextCursor().isPresent() || page.mayBeIncomplete()) {
                return among(all(InstanceSelector.ALL), requested);
            }
            found.addAll(among(page.instances(), part));
        }
        return found;
    }

    private static List<ListedInstance> among(List<ListedInstance> instances, List<InstanceId> ids) {
        Set<InstanceId> requested = Set.copyOf(ids);
        return instances.stream()
                .filter(listed -> requested.contains(listed.instance().id()))
                .toList();
    }

    /**
     * Returns the selected instances of all pages.
     *
     * @throws RegistryException {@code NotReady} if an instance may be missing from the result; {@code InvalidArgument} if
     *     there are more than 1,000,000
     */
    public List<ListedInstance> all(InstanceSelector selector) {
        List<ListedInstance> instances = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            InstancesPage page = instances(selector, cursor);
            if (page.mayBeIncomplete()) {
                throw new NotReady("the registry cannot list all its instances at the moment", Optional.empty());
            }
            if (instances.size() + page.instances().size() > LISTED_MAX) {
                throw new InvalidArgument(
                        "selector", "selects more than " + LISTED_MAX + " instances; read them in pages");
            }
            instances.addAll(page.instances());
            cursor = page.nextCursor();
        } while (cursor.isPresent());
        return instances;
    }

    /**
     * Returns those of the instances that were recently deregistered or whose status is not {@code UP}. An instance that the
     * registry does not know is not returned, because a restart may have lost it.
     *
     * @param ids at most {@link #WITHDRAWN_IDS_MAX}
     */
    public CompletionStage<List<InstanceId>> withdrawnAsync(List<InstanceId> ids) {
        return runtime.callbacks()
                .on(runtime.calls()
                        .read((node, context) -> node.inventory().withdrawn(ids, /* ignoresChecks= */ false, context)));
    }

    /**
     * Returns the recorded lookups and watches.
     *
     * @hidden
     */
    @Internal
    public CallerList callers(CallersQuery query) {
        return runtime.awaitRead(
                runtime.calls().read((node, context) -> node.inventory().callers(query, context)));
    }

    /**
     * Returns the status and weight overrides, also of instances that have gone. Needs a majority of the nodes.
     *
     * @hidden
     */
    @Internal
    public List<ListedOverride> overrides(Optional<ServiceName> service) {
        return RegistryBackup.pages(
                        runtime, cursor -> (node, context) -> node.inventory().overrides(service, cursor, context))
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Runs a lookup, and says in sentences why its result is empty, has substitutes or comes from a fallback. Any other
     * result has no explanation. The sentences are for people, and their wording may change.
     */
    public List<String> explain(Lookup lookup) {
        return readExplanation(lookup, Optional.empty());
    }

    /** Like {@link #explain(Lookup)}, but says why one service is in the result, or is not. */
    public List<String> explain(Lookup lookup, ServiceName service) {
        return readExplanation(lookup, Optional.of(service));
    }

    private List<String> readExplanation(Lookup lookup, Optional<ServiceName> service) {
        boolean fallback = runtime.config().fallback();
        return runtime.awaitRead(runtime.calls()
                .read((node, context) -> node.inventory().explain(lookup, service, context.withFallback(fallback))));
    }

    /**
     * Changes instances only if that is safe for their callers.
     *
     * @hidden
     */
    @Internal
    public ChangeVerdict change(InstanceChange change, Duration timeout) {
        return Failures.await(
                runtime.calls()
                        .call(
                                timeout,
                                Criticality.NORMAL,
                                (node, context) -> node.inventory().change(change, context)),
                timeout);
    }
}
