// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.Scope;
import io.tagbahn.semantics.internal.closure.TermClosure;
import io.tagbahn.server.access.Permissions;
import io.tagbahn.server.access.Principal;
import io.tagbahn.server.inference.Visibility;
import io.tagbahn.server.listing.RegistrationFilter;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.store.InstanceView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a token may see. Every interface reads through this class, so they all show the same instances.
 *
 * <p>An instance is visible if its service name or one of its tags is. Its other tags are treated as absent, and so is the
 * metadata that repeats them. Tokens with equal limits see the same.
 */
final class TokenVisibility implements Visibility, RegistrationFilter {

    /** The metadata in which the APIs of other registries keep the original spelling of all of an instance's tags. */
    private static final List<String> TAG_LISTS =
            List.of("consul.tags", "eureka.vipAddress", "eureka.secureVipAddress");

    private final Principal caller;
    private final Supplier<TermClosure> closure;

    TokenVisibility(Principal caller, Supplier<TermClosure> closure) {
        this.caller = caller;
        this.closure = closure;
    }

    @Override
    public Namespace namespace() {
        return caller.namespace();
    }

    @Override
    public boolean isLimited() {
        return !caller.isUnlimited(Scope.READ);
    }

    /** Returns true if a listing of tags and service names may include the entry. */
    boolean lists(String entry) {
        return Permissions.mayRead(caller, entry, closure);
    }

    /**
     * Returns true if the token may learn about an instance of which only the id is left. For a limited token, the id must
     * begin with a visible service, as in {@code cards/host:port}, Eureka's {@code cards/ID} and Consul's {@code cards@NODE}.
     */
    boolean showsId(InstanceId id) {
        if (!isLimited()) {
            return true;
        }
        String text = id.value();
        int end = text.indexOf('/') >= 0 ? text.lastIndexOf('/') : text.lastIndexOf('@');
        String service = text.substring(0, Math.max(0, end));
        try {
            return Permissions.mayReadOn(caller, service, closure.get()).test(service);
        } catch (InvalidArgument | InvalidServiceName e) {
            return false; // the id does not begin with a name
        }
    }

    /** Returns true if the token may see the instances that have this service and these tags. */
    boolean shows(String service, List<String> tags) {
        return Stream.concat(Stream.of(service), tags.stream())
                .anyMatch(entry ->
                        Permissions.mayReadOn(caller, entry, closure.get()).test(service));
    }

    /** Returns true if the token may see that an instance has the entry. */
    boolean shows(String entry, Instance instance) {
        return Permissions.mayReadOn(caller, entry, closure.get())
                .test(instance.serviceName().value());
    }

    @Override
    public List<InstanceView> visible(String entry, List<InstanceView> stored) {
        List<InstanceView> peers = namespace().isDefault()
                ? stored
                : stored.stream().map(InstanceView::plain).toList();
        if (!isLimited() || peers.isEmpty()) {
            return peers;
        }
        Predicate<String> showsService = Permissions.mayReadOn(caller, entry, closure.get());
        List<InstanceView> visible = new ArrayList<>(peers.size());
        for (InstanceView peer : peers) {
            Instance instance = peer.instance();
            if (showsService.test(instance.serviceName().value())) {
                visible.add(listsTags(instance) ? peer.showing(withoutTagLists(instance, key -> false)) : peer);
            }
        }
        return visible;
    }

    /** Returns a registration as the token may see it, or empty if it may not see it. */
    @Override
    public Optional<RegistrationView> visible(RegistrationView view) {
        return visible(view, key -> false);
    }

    /** @param keptKeys the metadata that the caller of this method filters by the visible tags itself */
    Optional<RegistrationView> visible(RegistrationView view, Predicate<String> keptKeys) {
        if (!isLimited()) {
            return Optional.of(view);
        }
        Instance instance = view.instance();
        List<String> tags =
                view.tags().stream().filter(tag -> shows(tag, instance)).toList();
        return tags.isEmpty() && !shows(instance.serviceName().value(), instance)
                ? Optional.empty()
                : Optional.of(view.with(withoutTagLists(instance, keptKeys), tags));
    }

    private static boolean listsTags(Instance instance) {
        return !instance.metadata().isEmpty() && TAG_LISTS.stream().anyMatch(instance.metadata()::containsKey);
    }

    private static Instance withoutTagLists(Instance instance, Predicate<String> keptKeys) {
        if (!listsTags(instance)) {
            return instance;
        }
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        TAG_LISTS.stream().filter(keptKeys.negate()).forEach(metadata::remove);
        return instance.withMetadata(metadata);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TokenVisibility that
                && namespace().equals(that.namespace())
                && caller.limits(Scope.READ).equals(that.caller.limits(Scope.READ));
    }

    @Override
    public int hashCode() {
        return 31 * namespace().hashCode() + caller.limits(Scope.READ).hashCode();
    }
}
