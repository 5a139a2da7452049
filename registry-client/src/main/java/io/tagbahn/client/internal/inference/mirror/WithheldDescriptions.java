// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.mirror;

import io.tagbahn.client.internal.cache.HostRecords;
import io.tagbahn.client.internal.transport.CoalescingTask;
import io.tagbahn.client.internal.transport.QueryDeadline;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagPeers;
import io.tagbahn.semantics.internal.reasoning.TagReasoner;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Fetches the registrations that tell the reasoner which statements about named parts belong to a description. They are
 * needed only if hosts disagree about such a part. The reasoner withholds the description while none of its hosts is
 * up, so this class starts the reasoner again once one is. Confined to the thread of the tags, except where noted.
 */
public final class WithheldDescriptions implements HostWatches.Subscriber {

    private static final Duration RETRY_AFTER = Duration.ofMillis(500);

    /**
     * What was read from the hosts' registrations.
     *
     * @param facts the facts of each registration
     * @param isComplete false if a host's registration may be missing
     */
    record Records(List<List<String>> facts, boolean isComplete) {
        static final Records NONE = new Records(List.of(), /* isComplete= */ true);
    }

    private final NamespaceTags namespaceTags;
    private final Runnable runAgain;
    private Optional<HostWatches> watches = Optional.empty();

    /** A tag of each withheld description. */
    private Set<String> tags = Set.of();

    private final Set<String> unanswered = new HashSet<>();
    private long askedNanos;

    /** Since when a description that may have a host has been withheld. */
    private OptionalLong missingSinceNanos = OptionalLong.empty();

    private boolean isRetryScheduled;

    WithheldDescriptions(NamespaceTags namespaceTags, Runnable runAgain) {
        this.namespaceTags = namespaceTags;
        this.runAgain = runAgain;
    }

    /** Makes a copy watch the hosts of withheld descriptions. An index calls {@link #recheck} instead. */
    public void watchWith(HostWatches hostWatches) {
        watches = Optional.of(hostWatches);
    }

    private CompletableFuture<TagPeers> hostsOf(List<String> wanted) {
        ClientContext client = namespaceTags.client();
        return new TagHosts(
                        client,
                        new QueryDeadline(client.nanos(), client.config().inference()))
                .fetch(wanted);
    }

    /**
     * Reads the registration of one host of each tag. The result never fails. Thread-safe.
     *
     * @param moving hosts whose tags are changing, and that lookups may not find under their new ones yet
     */
    CompletableFuture<Records> read(List<String> wanted, List<InstanceId> moving) {
        return hostsOf(wanted)
                .thenCompose(hosts -> {
                    Stream<InstanceId> firstHosts = hosts.instances().values().stream()
                            .flatMap(all -> all.stream().limit(1))
                            .map(Instance::id);
                    List<InstanceId> ids = Stream.concat(firstHosts, moving.stream())
                            .distinct()
                            .toList();
                    return HostRecords.read(namespaceTags.client().calls(), CallContext::inBackground, ids);
                })
                .handle((records, error) -> records == null
                        ? new Records(List.of(), /* isComplete= */ false)
                        : new Records(factsOf(records), records.unknown().isEmpty()));
    }

    private static List<List<String>> factsOf(HostRecords records) {
        return Stream.concat(records.available().values().stream(), records.hidden().values().stream())
                .map(host -> Matches.parse(host.tags()).stream()
                        .filter(TagReasoner::isFact)
                        .map(Tag::spelling)
                        .toList())
                .toList();
    }

    /** Notes the outcome of a run. */
    void update(List<String> withheld, Records records) {
        Set<String> before = tags;
        tags = Set.copyOf(withheld);
        boolean mayHaveHosts = !tags.isEmpty() && !records.isComplete();
        if (watches.isPresent()) {
            before.stream()
                    .filter(tag -> !tags.contains(tag))
                    .forEach(tag -> watches.get().unsubscribe(tag, this));
            askedNanos = unanswered.isEmpty() ? namespaceTags.client().nanos().getAsLong() : askedNanos;
            unanswered.clear();
            for (String tag : tags) {
                Optional<HostWatches.Hosts> known = watches.get().subscribe(tag, this);
                mayHaveHosts |=
                        known.filter(hosts -> !hosts.instances().isEmpty()).isPresent();
                if (known.isEmpty()) {
                    unanswered.add(tag);
                }
            }
        }
        missingSinceNanos = mayHaveHosts
                ? OptionalLong.of(
                        missingSinceNanos.orElseGet(namespaceTags.client().nanos()))
                : OptionalLong.empty();
        retryLater();
    }

    private void retryLater() {
        if (missingSinceNanos.isPresent()
                && watches.isPresent()
                && !isRetryScheduled
                && !namespaceTags.runs().isClosed()) {
            isRetryScheduled = true;
            namespaceTags
                    .client()
                    .polling()
                    .after(
                            RETRY_AFTER,
                            new CoalescingTask(
                                    namespaceTags.thread(),
                                    namespaceTags.client().timer(),
                                    this::retry)::request);
        }
    }

    private void retry() {
        isRetryScheduled = false;
        if (missingSinceNanos.isPresent() && namespaceTags.entries().failure().isEmpty()) {
            runAgain.run();
        } else {
            retryLater();
        }
    }

    @Override
    public void hostsChanged(String tag, HostWatches.Hosts hosts) {
        if (!hosts.instances().isEmpty()) {
            runAgain.run();
        }
        if (unanswered.remove(tag) && unanswered.isEmpty()) {
            namespaceTags.statusChanged();
        }
    }

    /** Queues a run if a withheld description has a host now. */
    public CompletableFuture<Void> recheck() {
        if (tags.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return hostsOf(List.copyOf(tags))
                .thenAcceptAsync(
                        hosts -> {
                            if (hosts.instances().values().stream().anyMatch(all -> !all.isEmpty())) {
                                runAgain.run();
                            }
                        },
                        namespaceTags.thread());
    }

    public void noteLag(Lag lag) {
        missingSinceNanos.ifPresent(lag::lacksChange);
        if (!unanswered.isEmpty()) {
            lag.lacksChange(askedNanos);
        }
    }
}
