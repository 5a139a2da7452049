// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The named checks of one instance, and the verdict that their results add up to.
 *
 * <p>They are declared in the metadata keys {@code tagbahn.check.1}, {@code tagbahn.check.2} and so on. Whatever
 * replicates, persists or exports an instance therefore keeps them, and nodes of earlier releases compute the same
 * hashes. An instance that has its own {@link Instance#check()} has no named checks.
 */
public record NamedChecks(List<NamedCheck> all) {

    public static final int CHECKS_MAX = 16;
    public static final NamedChecks NONE = new NamedChecks(List.of());

    private static final String PREFIX = "tagbahn.check.";
    private static final String FIRST = PREFIX + 1;

    /** @throws InvalidArgument if there are too many checks, or two have the same id */
    public NamedChecks {
        if (all.size() > CHECKS_MAX) {
            throw new InvalidArgument("checks", "an instance may have at most " + CHECKS_MAX + ", got " + all.size());
        }
        Set<String> ids = new HashSet<>();
        for (NamedCheck check : all) {
            if (!ids.add(check.id())) {
                throw new InvalidArgument("checks", "two checks have the id '" + check.id() + "'");
            }
        }
        all = List.copyOf(all);
    }

    public static boolean areDeclaredBy(Instance instance) {
        return instance.check().isEmpty() && instance.metadata().containsKey(FIRST);
    }

    /** Returns true if a metadata key is reserved for named checks. */
    public static boolean isKey(String key) {
        return key.startsWith(PREFIX);
    }

    /** Reads an instance's checks, skipping malformed ones. */
    public static NamedChecks of(Instance instance) {
        if (!areDeclaredBy(instance)) {
            return NONE;
        }
        Map<String, NamedCheck> byId = new LinkedHashMap<>();
        for (int number = 1; number <= CHECKS_MAX; number++) {
            String text = instance.metadata().get(PREFIX + number);
            if (text == null) {
                break;
            }
            NamedCheck.parse(text).ifPresent(check -> byId.putIfAbsent(check.id(), check));
        }
        return new NamedChecks(List.copyOf(byId.values()));
    }

    /** Returns a copy of an instance that declares exactly these checks. */
    public Instance declaredBy(Instance instance) {
        Map<String, String> metadata = new HashMap<>(instance.metadata());
        metadata.keySet().removeIf(NamedChecks::isKey);
        for (int i = 0; i < all.size(); i++) {
            metadata.put(PREFIX + (i + 1), all.get(i).text());
        }
        return instance.withMetadata(metadata);
    }

    public Optional<NamedCheck> find(String checkId) {
        return all.stream().filter(check -> check.id().equals(checkId)).findFirst();
    }

    /** Returns a check's result in a verdict. A check without one has its initial status, which is critical by default. */
    public static CheckResult result(NamedCheck check, HealthVerdict verdict) {
        if (check.kind() instanceof NamedCheck.Fixed) {
            return new CheckResult(check.id(), check.initial(), "", 0);
        }
        for (CheckResult result : verdict.checks()) {
            if (result.checkId().equals(check.id())) {
                return result;
            }
        }
        return new CheckResult(check.id(), check.initial(), HealthVerdict.NOT_CHECKED_YET, 0);
    }

    /** Returns the result of each check, in order. */
    public List<CheckResult> results(HealthVerdict verdict) {
        return all.stream().map(check -> result(check, verdict)).toList();
    }

    /** Returns the verdict of a registration with these checks. Checks that it had before keep their status. */
    public HealthVerdict registered(NamedChecks before, HealthVerdict previous, long version) {
        List<CheckResult> results = new ArrayList<>();
        for (NamedCheck check : all) {
            Optional<CheckResult> kept = before.find(check.id()).map(known -> result(known, previous));
            if (check.kind() instanceof NamedCheck.Fixed) {
                results.add(result(check, previous));
            } else if (kept.isPresent()) {
                results.add(new CheckResult(
                        check.id(), kept.get().status(), kept.get().output(), version));
            } else {
                results.add(new CheckResult(check.id(), check.initial(), HealthVerdict.NOT_CHECKED_YET, version));
            }
        }
        return HealthVerdict.of(results, version);
    }
}
