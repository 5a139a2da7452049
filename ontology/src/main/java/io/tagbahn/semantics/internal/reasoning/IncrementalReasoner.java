// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.semantics.internal.reasoning;

import io.tagbahn.semantics.internal.limits.MemoryBudget;
import io.tagbahn.semantics.internal.local.Attribution;
import io.tagbahn.semantics.internal.local.FactGroups;
import io.tagbahn.semantics.internal.reasoning.TagReasoner.Conclusions;
import io.tagbahn.semantics.internal.rules.RuleLocality;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Keeps the conclusions from the facts of one namespace up to date. If the rules are {@linkplain RuleLocality local}
 * and only descriptions have changed, Jena runs on just those. Otherwise it runs on everything. The answers are the
 * same either way. Used by one thread at a time.
 */
public final class IncrementalReasoner {

    private final FactGroups facts = new FactGroups();

    /** The descriptions that have changed since the last successful run. */
    private Set<String> changed = new HashSet<>();

    private final Attribution attribution = new Attribution(facts, description -> changed.add(description));

    /** The reasoner for which {@link #readsShared} holds, unless the shared facts have changed since. */
    private Optional<TagReasoner> checked = Optional.empty();

    private boolean readsShared;

    /** Empty if the next run must read everything. */
    private Optional<LocalConclusions> local = Optional.empty();

    private Optional<String> obstacle = Optional.empty();
    private long wholeRuns;

    /**
     * Local runs reuse a thread. A JVM starts only one thread at a time, so on a busy machine each start delays other
     * starts, such as that for a call's retry.
     */
    private final ExecutorService threads;

    /** @param idleTime how long the reasoner's thread waits for the next change */
    public IncrementalReasoner(Duration idleTime) {
        // A run that ignores its cancellation must not block the next one.
        this.threads = new ThreadPoolExecutor(
                0,
                Integer.MAX_VALUE,
                idleTime.toNanos(),
                TimeUnit.NANOSECONDS,
                new SynchronousQueue<>(),
                ReasoningBudget::newThread);
    }

    private void apply(TagReasoner reasoner, Map<String, Boolean> changes) {
        Set<String> descriptions = facts.apply(changes, shared -> {
            attribution.sharedChanged();
            if (reasoner.reads(shared)) {
                local = Optional.empty();
                checked = Optional.empty();
            }
        });
        changed.addAll(descriptions);
        descriptions.forEach(attribution::changed);
    }

    /**
     * Applies changes, and finds out which shared statements belong to each description, if that can affect an answer.
     *
     * @return a tag of each description that needs the registration of a host; pass the registrations to {@link #learn}
     */
    public List<String> attribute(TagReasoner reasoner, boolean withGraph, Map<String, Boolean> changes) {
        apply(reasoner, changes);
        if (!checked.equals(Optional.of(reasoner))) {
            checked = Optional.of(reasoner);
            readsShared = facts.shared().stream().anyMatch(reasoner::reads);
        }
        if (readsShared && (withGraph || !reasoner.setup().isRdfs())) {
            return attribution.guess();
        }
        attribution.release();
        return List.of();
    }

    /**
     * Reads the registration of one host.
     *
     * @param record the canonical spellings of all its tags that state facts
     */
    public void learn(Collection<String> record) {
        attribution.learn(record);
    }

    /** Returns a tag of each description that the reasoner leaves out until it has the registration of a host. */
    public List<String> awaitedTags() {
        return attribution.awaitedTags();
    }

    /**
     * Applies changes, and runs the reasoner. Blocks until it finishes or reaches a limit. The changes are kept even if
     * it fails.
     *
     * @param changes canonical spellings of tags that {@linkplain TagReasoner#isFact state facts}, and whether each
     *     exists now
     * @param memory creates the budget of a run, given the bytes that earlier runs have left in memory
     * @throws io.tagbahn.model.InvalidArgument if a limit is exceeded or a rule fails
     */
    public Conclusions conclude(
            TagReasoner reasoner, boolean withGraph, Map<String, Boolean> changes, LongFunction<MemoryBudget> memory) {
        obstacle = Optional.empty();
        local = local.filter(kept -> kept.isFor(reasoner, withGraph));
        apply(reasoner, changes);
        if (local.isPresent()) {
            LocalConclusions kept = local.get();
            changed.removeIf(description -> !facts.isWhole(description) && !kept.hasRead(description));
            obstacle = kept.update(changed, memory, threads);
            local = local.filter(same -> obstacle.isEmpty());
        }
        changed = new HashSet<>(); // clear() would keep a large table, and scan it each time
        return local.isPresent() ? local.get().conclusions() : concludeAll(reasoner, withGraph, memory.apply(0));
    }

    private Conclusions concludeAll(TagReasoner reasoner, boolean withGraph, MemoryBudget memory) {
        wholeRuns++;
        if (facts.hasDescriptions()) {
            Optional<RuleSet> rules = reasoner.setup().ruleSet();
            RuleLocality locality = new RuleLocality(rules.map(RuleSet::rules).orElse(List.of()));
            Optional<String> ofRules = locality.obstacle(reasoner.graphs())
                    .or(() -> rules.flatMap(set -> set.hooks().stream().findFirst())
                            .map(hook -> "the reasoner has the hook "
                                    + hook.getClass().getSimpleName()));
            if (ofRules.isEmpty()) {
                local = Optional.of(
                        new LocalConclusions(reasoner, withGraph, facts, attribution, locality.constants(), memory));
                return local.get().conclusions();
            }
            obstacle = ofRules;
        }
        return reasoner.conclude(
                facts.without(attribution::isWithheld), attribution.parts(), attribution.links(), withGraph, memory);
    }

    /** Names the rule or description that kept the last run from being local, if one did. */
    public Optional<String> obstacle() {
        return obstacle;
    }

    /** Returns the number of runs that have read all facts. */
    public long wholeRuns() {
        return wholeRuns;
    }

    /** Ends the idle thread at once. No run may follow. Thread-safe. */
    public void close() {
        threads.shutdown();
    }
}
