// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.eureka;

import io.tagbahn.model.Instance;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.service.gateway.MirroredInstance;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the metadata {@code weight}, which Spring's weighted load balancer reads. Not thread-safe.
 *
 * <p>Spring takes a missing weight as 1, which equals 100 on the registry's scale. Metadata is listed as it was registered until an
 * instance has a weight on the registry's scale. All instances that may share a caller with it are then listed on that scale.
 */
final class EurekaWeights {

    static final String KEY = "weight";

    private static final Pattern WHOLE_NUMBER = Pattern.compile("\\d{1,10}");

    /** @param names an instance's application and VIPs, in upper case */
    private record Offer(Set<String> names, boolean needsScale) {}

    private final Map<Offer, Integer> instanceCounts = new HashMap<>();
    private boolean offersChanged;
    private Set<String> scaledNames = Set.of();

    /** Returns the value to list for an instance, or empty if its metadata stays as it is. */
    static OptionalLong listed(RegistrationView view, boolean isScaled) {
        if (needsScale(view)) {
            return OptionalLong.of(view.weight());
        }
        boolean isOverridden = view.operatorWeight().isSet();
        if (!isScaled) {
            return isOverridden ? OptionalLong.of(view.weight()) : OptionalLong.empty();
        }
        long weight = isOverridden ? view.weight() : ownWeight(view.instance()).orElse(1L);
        return OptionalLong.of(Math.min(Integer.MAX_VALUE, weight * Instance.WEIGHT_DEFAULT));
    }

    /** An override of an instance whose metadata has a weight is on that instance's own scale. */
    private static boolean needsScale(RegistrationView view) {
        return view.instance().weight() != Instance.WEIGHT_DEFAULT
                || (view.operatorWeight().isSet() && ownWeight(view.instance()).isEmpty());
    }

    private static Optional<Long> ownWeight(Instance instance) {
        return Optional.ofNullable(instance.metadata().get(KEY))
                .filter(WHOLE_NUMBER.asMatchPredicate())
                .map(Long::parseLong);
    }

    /** @param by 1 for an instance that is added, and -1 for one that is removed */
    void count(MirroredInstance mirrored, int by) {
        EurekaInstance instance = EurekaInstance.of(mirrored, app -> false);
        Set<String> names = Stream.of(
                        List.of(instance.app()), instance.vips(EurekaKeys.VIP), instance.vips(EurekaKeys.SECURE_VIP))
                .flatMap(List::stream)
                .map(EurekaRegistration::upperCase)
                .collect(Collectors.toUnmodifiableSet());
        Offer offer = new Offer(names, needsScale(mirrored.registration()));
        boolean isNewOrGone = instanceCounts.merge(offer, by, Integer::sum) == by || instanceCounts.remove(offer, 0);
        offersChanged |= isNewOrGone && mayChangeScales(offer, by);
    }

    /** An offer without a weight matters only if it connects other names to the scaled ones. */
    private boolean mayChangeScales(Offer offer, int by) {
        boolean isScaled = offer.names().stream().anyMatch(scaledNames::contains);
        return (offer.needsScale() || isScaled) && !(by > 0 && scaledNames.containsAll(offer.names()));
    }

    /** Applies the counted changes, and returns the names whose scale has changed. */
    Set<String> update() {
        if (!offersChanged) {
            return Set.of();
        }
        offersChanged = false;
        Set<String> before = scaledNames;
        scaledNames = findScaledNames();
        return Stream.concat(before.stream(), scaledNames.stream())
                .filter(name -> before.contains(name) != scaledNames.contains(name))
                .collect(Collectors.toSet());
    }

    /** Searches from the weighted instances to all that are connected to them by common names. */
    private Set<String> findScaledNames() {
        Queue<Offer> pending = instanceCounts.keySet().stream()
                .filter(Offer::needsScale)
                .collect(Collectors.toCollection(ArrayDeque::new));
        if (pending.isEmpty()) {
            return Set.of();
        }
        Map<String, List<Offer>> byName = new HashMap<>();
        for (Offer offer : instanceCounts.keySet()) {
            offer.names()
                    .forEach(name -> byName.computeIfAbsent(name, first -> new ArrayList<>())
                            .add(offer));
        }
        Set<String> found = new HashSet<>();
        while (!pending.isEmpty()) {
            for (String name : pending.remove().names()) {
                if (found.add(name)) {
                    pending.addAll(byName.getOrDefault(name, List.of()));
                }
            }
        }
        return Collections.unmodifiableSet(found);
    }

    boolean isScaled(String app) {
        return scaledNames.contains(app);
    }
}
