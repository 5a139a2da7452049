// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.RegistryException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Passes a source's changes to the importer. A later change of an instance replaces one that is still waiting. Thread-safe. */
public final class Feed {

    /** Identifies a copy. */
    public record Key(Namespace namespace, InstanceId id) {}

    /**
     * @param changes empty for an instance that is gone
     * @param kept the status of each instance that has changed to a form that cannot be copied
     * @param contactNanos when the source was last known to be read completely
     * @param failure the latest failure since then
     * @param problems the entries of the source that could not be mapped
     * @param unreadable the namespaces of the source that the contact does not cover
     */
    public record Update(
            Map<Key, Optional<Entry>> changes,
            Map<Key, InstanceStatus> kept,
            OptionalLong contactNanos,
            Optional<RegistryException> failure,
            List<String> problems,
            Set<String> unreadable) {}

    private final LongSupplier nanos;
    private final Semaphore news = new Semaphore(0);
    private final Map<String, String> problems = new TreeMap<>();
    private Map<Key, Optional<Entry>> changes = new HashMap<>();
    private Map<Key, InstanceStatus> kept = new HashMap<>();
    private OptionalLong contactNanos = OptionalLong.empty();
    private Optional<RegistryException> failure = Optional.empty();
    private Set<String> unreadable = Set.of();

    public Feed(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Adds changes that belong together. They are held back until the first {@link #contact}. */
    public synchronized void publish(Map<Key, Optional<Entry>> batch) {
        changes.putAll(batch);
        batch.keySet().forEach(kept::remove);
        if (!batch.isEmpty()) {
            news.release();
        }
    }

    /** Declares that an instance still exists, but cannot be copied as it is now. Its last good copy stays, with this status. */
    public synchronized void keep(Key key, InstanceStatus status) {
        changes.remove(key);
        kept.put(key, status);
        news.release();
    }

    /** Declares that the source has been listed completely, and that what was published is current. */
    public void contact() {
        contactExcept(Set.of());
    }

    /** Like {@link #contact}, for all but these namespaces of the source. Their copies are neither renewed nor deleted. */
    public synchronized void contactExcept(Set<String> namespaces) {
        unreadable = Set.copyOf(namespaces);
        contactNanos = OptionalLong.of(nanos.getAsLong());
        failure = Optional.empty();
        news.release();
    }

    /** @param error an {@link InvalidArgument} if the options or permissions seem to be wrong */
    public synchronized void failed(RegistryException error) {
        failure = Optional.of(error);
        news.release();
    }

    /** Sets or clears the problem of one entry of the source. */
    public synchronized void problem(String entry, Optional<String> message) {
        problems.compute(entry, (key, old) -> message.orElse(null));
    }

    /** Waits for news, at most this long. */
    void await(Duration timeout) throws InterruptedException {
        if (news.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            news.drainPermits();
        }
    }

    /** Returns the current state, and the changes since the previous call. */
    public synchronized Update take() {
        Map<Key, Optional<Entry>> taken = Map.of();
        Map<Key, InstanceStatus> takenKept = Map.of();
        if (contactNanos.isPresent()) {
            taken = changes;
            takenKept = kept;
            changes = new HashMap<>();
            kept = new HashMap<>();
        }
        return new Update(taken, takenKept, contactNanos, failure, List.copyOf(problems.values()), unreadable);
    }
}
