// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Instance;
import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.TagPeers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Continuously looks up tags and checks the results against the registrations. Read the counters only after
 * {@link #stop}.
 */
final class Caller {

    private static final Duration PERIOD = Duration.ofMillis(4);
    private static final int BATCH_EVERY = 10;
    private static final int BATCH_TAGS = 20;

    private final RegistryClient client;
    /** The only node to query; empty if the client may use any node. */
    private final Optional<ProcessNode> only;

    private final Fleet fleet;
    private final List<String> tags;
    private final SplittableRandom random;
    private final Thread thread;
    private volatile boolean stopped;

    long calls;
    long empty;
    long wrong;
    long incomplete;
    long degraded;
    /** Failed calls to a node that was up for the whole call. */
    long failed;
    /** Failed calls to a node that was killed, stopped or not yet ready. */
    long failedAtDowned;

    long gapMaxNanos;
    final Map<String, Integer> reasons = new TreeMap<>();
    private long rightNanos;

    Caller(RegistryClient client, Optional<ProcessNode> only, Fleet fleet, SplittableRandom random) {
        this.client = client;
        this.only = only;
        this.fleet = fleet;
        this.tags = fleet.tags();
        this.random = random;
        this.thread = new Thread(
                this::work, "chaos-caller-" + only.map(ProcessNode::id).orElse("any"));
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    void stop() {
        stopped = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        client.close();
    }

    boolean isRoaming() {
        return only.isEmpty();
    }

    private boolean isUp() {
        return only.map(ProcessNode::isUp).orElse(true);
    }

    private void work() {
        rightNanos = System.nanoTime();
        while (!stopped) {
            long begunNanos = System.nanoTime();
            lookUp();
            long left = PERIOD.toNanos() - (System.nanoTime() - begunNanos);
            if (left > 0) {
                Waiting.pause(Duration.ofNanos(left));
            }
        }
    }

    private void lookUp() {
        List<String> asked = new ArrayList<>();
        int wanted = calls % BATCH_EVERY == 0 ? BATCH_TAGS : 1;
        for (int i = 0; i < wanted; i++) {
            asked.add(tags.get(random.nextInt(tags.size())));
        }
        calls++;
        boolean up = isUp();
        try {
            TagPeers found = client.tagDiscover(asked);
            check(asked, found);
        } catch (NoPeersAvailable e) {
            empty++;
            note("empty: " + e.getMessage());
        } catch (RegistryException e) {
            if (up && isUp()) {
                failed++;
                note(e.getClass().getSimpleName() + ": " + e.getMessage());
            } else {
                failedAtDowned++;
            }
        }
        if (!up || !isUp()) {
            rightNanos = System.nanoTime(); // a node's downtime does not count as a gap
        }
    }

    private void check(List<String> asked, TagPeers found) {
        boolean right = true;
        for (String tag : asked) {
            List<Instance> instances = found.instances().getOrDefault(tag, List.of());
            if (instances.isEmpty()) {
                right = false;
                if (found.degraded()) {
                    incomplete++;
                } else {
                    empty++;
                    note("missing: " + tag);
                }
            } else if (instances.size() != 1
                    || !instances
                            .get(0)
                            .id()
                            .value()
                            .equals(fleet.instanceByTag().get(tag))) {
                right = false;
                wrong++;
                note("wrong: " + tag + " " + instances);
            }
        }
        degraded += found.degraded() ? 1 : 0;
        if (right) {
            long nowNanos = System.nanoTime();
            gapMaxNanos = Math.max(gapMaxNanos, nowNanos - rightNanos);
            rightNanos = nowNanos;
        }
    }

    private void note(String reason) {
        String at = only.map(ProcessNode::id).orElse("any");
        String text = at + " " + reason;
        if (reasons.size() < 50 || reasons.containsKey(text)) {
            reasons.merge(text, 1, Integer::sum);
        }
    }
}
