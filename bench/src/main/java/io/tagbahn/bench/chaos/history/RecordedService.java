// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import io.tagbahn.bench.chaos.history.Catalog.Item;
import io.tagbahn.bench.chaos.history.Testbed.Host;
import io.tagbahn.history.History;
import io.tagbahn.history.Shop;
import io.tagbahn.history.Write;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.NotFound;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Tag;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Writes to one instance at a time, at random, and records the writes in a history. After a write with an unknown
 * outcome it moves on to a new instance. One thread acts; any thread may renew the {@link #lease}.
 */
public final class RecordedService {

    public static final Duration LEASE = Duration.ofSeconds(10);

    /** An acknowledged registration. */
    static final class Lease {
        final LeaseRef ref;
        final Write write;

        private volatile long untilNanos;
        private volatile boolean lost;

        private Lease(LeaseRef ref, Write write, long sentNanos) {
            this.ref = ref;
            this.write = write;
            this.untilNanos = sentNanos + LEASE.toNanos();
        }

        void renewed(long sentNanos) {
            // After a late heartbeat the checker no longer requires the instance, until it registers again.
            if (mayHaveEnded()) {
                lost = true;
            }
            untilNanos = sentNanos + LEASE.toNanos();
        }

        void lost() {
            lost = true;
        }

        boolean mayHaveEnded() {
            return lost || System.nanoTime() - untilNanos > 0;
        }
    }

    private final Catalog catalog;
    private final History history;
    private final OperationCounts counts;
    private final RandomGenerator random;

    /** The mean time between writes. Slow services keep an override long enough for a fault to revert it. */
    private final Duration pace;

    private Item item;
    private long generation;
    private volatile boolean hidden;
    private boolean stirred;
    private long dueNanos = System.nanoTime();
    private volatile @Nullable Lease lease;

    RecordedService(Catalog catalog, History history, OperationCounts counts, RandomGenerator random, Duration pace) {
        this.catalog = catalog;
        this.history = history;
        this.counts = counts;
        this.random = random;
        this.pace = pace;
        this.item = catalog.create();
    }

    Item item() {
        return item;
    }

    Optional<Lease> lease() {
        return Optional.ofNullable(lease);
    }

    boolean isHidden() {
        return hidden;
    }

    boolean isDue() {
        Lease current = lease;
        return stirred || System.nanoTime() - dueNanos >= 0 || (current != null && current.mayHaveEnded());
    }

    /** By chance, sets or clears the override now. */
    void stir() {
        if (random.nextBoolean()) {
            stirred = true;
        }
    }

    /**
     * Makes one write.
     *
     * @param partitioned if so, every request carries its generation: a node may not know the latest
     */
    void act(Host host, boolean partitioned) {
        dueNanos = System.nanoTime() + (long) (random.nextExponential() * pace.toNanos());
        boolean explicit = partitioned || random.nextBoolean();
        Lease current = lease;
        if (current == null) {
            if (generation > 0 && random.nextInt(100) < 40) {
                moveOn();
            } else {
                register(host, explicit);
            }
        } else if (current.mayHaveEnded()) {
            register(host, explicit);
        } else {
            change(host, current, explicit);
        }
    }

    private void change(Host host, Lease current, boolean explicit) {
        int percent = random.nextInt(100);
        if (stirred || percent < 55) {
            stirred = false;
            override(host, !hidden);
        } else if (percent < 75) {
            register(host, explicit);
        } else if (percent < 95) {
            deregister(host, explicit ? current.ref : new LeaseRef(current.ref.instanceId(), 0));
        } else {
            moveOn(); // the instance dies, and its lease expires
        }
    }

    private void register(Host host, boolean explicit) {
        List<String> tags = new ArrayList<>(List.of(item.statement()));
        item.tags().stream().filter(tag -> random.nextInt(3) > 0).forEach(tags::add);
        tags.addAll(Shop.anyTags(random));
        Set<String> entries = new HashSet<>(tags);
        entries.add(item.name());
        RegisterRequest request = new RegisterRequest(
                item.instance(),
                Tag.parseAll("tags", tags),
                Optional.of(LEASE),
                RegisterMode.REPLACE,
                explicit
                        ? OptionalLong.of(Math.max(generation + 1, System.currentTimeMillis()))
                        : OptionalLong.empty());
        long sentNanos = System.nanoTime();
        Write write = history.register(host.node().id(), item.id(), entries, LEASE);
        send("registrations", write, () -> {
            LeaseGrant grant = host.client.advertise(request);
            generation = Math.max(generation, grant.generation());
            lease = new Lease(new LeaseRef(grant.instanceId(), grant.generation()), write, sentNanos);
        });
    }

    private void deregister(Host host, LeaseRef ref) {
        send("deregistrations", history.deregister(host.node().id(), item.id()), () -> {
            host.client.deregister(ref);
            lease = null;
        });
    }

    private void override(Host host, boolean hide) {
        InstanceStatus hiding = random.nextBoolean() ? InstanceStatus.DRAINING : InstanceStatus.OUT_OF_SERVICE;
        send("overrides", history.override(host.node().id(), item.id(), hide), () -> {
            host.client.setStatus(item.instance().id(), hide ? hiding : InstanceStatus.UP, Optional.empty());
            hidden = hide;
        });
    }

    private void send(String type, Write write, Runnable call) {
        counts.sent(type);
        try {
            call.run();
            write.acknowledged();
        } catch (Unreachable | Overloaded | NotFound e) {
            counts.failed(type, e);
            write.rejected();
            dueNanos = System.nanoTime();
        } catch (RegistryException e) {
            counts.failed(type, e);
            moveOn();
        }
    }

    private void moveOn() {
        catalog.retire(item);
        item = catalog.create();
        lease = null;
        generation = 0;
        hidden = false;
        dueNanos = System.nanoTime();
    }
}
