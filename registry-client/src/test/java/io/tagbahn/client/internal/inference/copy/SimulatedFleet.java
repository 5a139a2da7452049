// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.inference.copy;

import io.tagbahn.client.SimulatedClient;
import io.tagbahn.client.SteppedTimer;
import io.tagbahn.client.TestShop;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.Unreachable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Providers that are deployed at random, and the history that the registry has acknowledged. Each provider serves a range of keys, and a host
 * stops as soon as it has left the registry.
 */
final class SimulatedFleet {

    static final int KEYS = 8;

    /** The hosts of the first key have this tag. */
    static final String TAG = TestShop.NS + "first-key";

    /** Within this time, a copy has fetched new ontologies. */
    static final Duration ONTOLOGY_POLL = Duration.ofSeconds(3);

    private static final int AUDITOR_PORT = 50_000;
    private static final String CLASSES = ":shard0 a owl:Class . :payment a owl:Class . ";
    private static final String GUEST_AXIOMS = CLASSES + ":guest-card rdfs:subClassOf :payment, :shard0 . ";

    /** How a host stops qualifying while it keeps running. */
    enum Disqualification {
        /** It registers other tags. */
        TAGS,
        /** Another host states that its provider's licence is revoked. */
        STATEMENT,
        /** The ontology states that its provider is suspended. */
        SUSPENSION,
        /** The ontology no longer places its provider's type under any concept. */
        HIERARCHY
    }

    /** Where a provider states its range and its fee. */
    enum Form {
        /** In its description, about itself. */
        OWNED,
        /** In its description, about an offer whose IRI all providers have copied. */
        NAMED_OFFER
    }

    /** One version of a provider. It serves the keys from {@code from} up to, but without, {@code to}. */
    record Offer(String provider, int from, int to, int fee, Form form) {
        boolean serves(double key) {
            return from <= key && key < to;
        }

        /** Each key also has a name and a concept. */
        String[] tags() {
            String types = provider.startsWith("guest")
                    ? ":guest-card ; :licence :licence-" + provider
                    : IntStream.range(from, to)
                            .mapToObj(key -> ", :shard" + key)
                            .collect(Collectors.joining("", ":card", ""));
            String turtle = ":%s a %s ; %s :from %s ; :to %s ; :fee %s ."
                    .formatted(provider, types, form == Form.OWNED ? "" : ":offers :offer . :offer", from, to, fee);
            return Stream.concat(
                            Stream.of(TestShop.describe(turtle)),
                            IntStream.range(from, to)
                                    .boxed()
                                    .flatMap(key -> key == 0 ? Stream.of("pay", TAG) : Stream.of("shard" + key)))
                    .toArray(String[]::new);
        }
    }

    /** The time in which one process ran and was registered. */
    static final class Life {
        final int port;
        final Offer offer;
        final long fromNanos;
        long untilNanos = Long.MAX_VALUE;
        boolean hasCrashed;
        /** Whether the process has kept running after it stopped qualifying. */
        boolean isDisqualified;

        /** Until when the registry has last hidden the process, although it was serving. */
        long hiddenUntilNanos;

        Life(int port, Offer offer, long fromNanos) {
            this.port = port;
            this.offer = offer;
            this.fromNanos = fromNanos;
        }

        boolean covers(long nanos) {
            return fromNanos <= nanos && nanos < untilNanos;
        }
    }

    final List<Life> history = new ArrayList<>();
    final List<String> log = new ArrayList<>();
    private final SteppedTimer timer;
    private final InMemoryNamespace node;
    private final Random random;
    private final Form form;

    /** Within this time, the client has read a change. */
    Duration settling = Duration.ZERO;

    /** Those that concern the caller. */
    List<Disqualification> disqualifications = List.of();

    /** Whether the caller can only learn the new tags of a host while that is registered. */
    boolean readsOnlyPresentRecords;

    private int ports;
    private int versions;

    SimulatedFleet(SteppedTimer timer, InMemoryNamespace node, Random random, Form form) {
        this.form = form;
        this.timer = timer;
        this.node = node;
        this.random = random;
        node.upload(GUEST_AXIOMS);
        deploy(newOffer("left", 0, KEYS / 2));
        deploy(newOffer("right", KEYS / 2, KEYS));
        if (random.nextInt(3) == 0) {
            deploy(newOffer("all", 0, KEYS));
        }
    }

    List<Life> running() {
        return history.stream().filter(life -> life.covers(timer.getAsLong())).toList();
    }

    /** Makes one change, during which time passes. */
    void change() {
        Life life = running().get(random.nextInt(running().size()));
        Offer offer = life.offer;
        switch (random.nextInt(disqualifications.isEmpty() ? 11 : 14)) {
            case 0 -> split(offer);
            case 1 -> merge(offer);
            case 2 -> rollBack(life);
            case 3 -> {
                leave(life);
                pause(5_000);
                start(life.port, random.nextBoolean() ? offer : nextVersion(offer));
            }
            case 4 -> crashAndRepair(someOf(offer));
            case 5 -> {
                start(++ports, offer);
                pause(1_000);
                leave(life);
            }
            case 6 -> hide(running(), node::failCheck);
            case 7 -> hide(random.nextBoolean() ? running() : someOf(offer), node::remove);
            case 8 -> crashAndRepair(List.of(life));
            case 9, 10 -> replace(List.of(offer), List.of(nextVersion(offer)));
            default -> disqualifyGuest();
        }
        pause(4_000);
    }

    private void split(Offer offer) {
        if (offer.to() - offer.from() > 1) {
            int middle = (offer.from() + offer.to()) / 2;
            replace(
                    List.of(offer),
                    List.of(
                            newOffer(offer.provider(), offer.from(), middle),
                            newOffer("part" + versions, middle, offer.to())));
        }
    }

    private void merge(Offer offer) {
        running().stream()
                .map(life -> life.offer)
                .filter(next -> next.from() == offer.to())
                .findFirst()
                .ifPresent(next ->
                        replace(List.of(offer, next), List.of(newOffer(offer.provider(), offer.from(), next.to()))));
    }

    private void rollBack(Life former) {
        Life successor = start(++ports, nextVersion(former.offer));
        leave(former);
        pause(5_000);
        start(former.port, former.offer);
        leave(successor);
    }

    /** Returns at least one of the replicas of an offer. */
    private List<Life> someOf(Offer offer) {
        List<Life> replicas =
                running().stream().filter(life -> life.offer.equals(offer)).toList();
        return replicas.subList(0, 1 + random.nextInt(replicas.size()));
    }

    private void crashAndRepair(List<Life> lives) {
        for (Life life : lives) {
            end(life, "crashes");
            life.hasCrashed = true;
        }
        pause(3_000);
        lives.forEach(life -> node.remove(life.port));
        pause(8_000);
        lives.forEach(life -> start(life.port, life.offer));
    }

    /** Hosts keep serving, but fail a wrong check or lose their leases, one after another. One of them may then leave for good. */
    private void hide(List<Life> lives, IntConsumer how) {
        timer.run(settling);
        vanish(lives, how);
        pause(6_000);
        Life last = lives.get(lives.size() - 1);
        if (random.nextBoolean()) {
            end(last, "deregisters");
            node.withdrawn.add(last.port);
            node.remove(last.port);
        }
        pause(6_000);
        reveal(lives);
    }

    private void vanish(List<Life> lives, IntConsumer how) {
        for (Life life : lives) {
            log.add(timer.getAsLong() / 1_000_000 + " " + life.port + " is hidden");
            life.hiddenUntilNanos = Long.MAX_VALUE;
            how.accept(life.port);
            pause(1 + 4_000 / lives.size());
        }
    }

    private void reveal(List<Life> lives) {
        for (Life life : lives) {
            life.hiddenUntilNanos = timer.getAsLong();
            if (life.covers(timer.getAsLong())) {
                node.register(life.port, life.offer.tags());
            } else {
                start(++ports, life.offer);
            }
        }
    }

    /** The cheapest provider stops qualifying just before or just after its host vanishes. All other hosts vanish too, earlier or later. */
    private void disqualifyGuest() {
        List<Life> others = running();
        Life guest = start(++ports, new Offer("guest" + ++versions, 0, KEYS, 0, form));
        timer.run(settling.plus(ONTOLOGY_POLL));
        Disqualification how = disqualifications.get(random.nextInt(disqualifications.size()));
        boolean expires = random.nextBoolean() && !(how == Disqualification.TAGS && node.ignoresTargets);
        IntConsumer vanishing = expires ? node::remove : node::failCheck;
        // A wait for the caller could outlast the grace period of the hosts that vanish earlier.
        boolean waitsForCaller = how == Disqualification.TAGS && expires && readsOnlyPresentRecords;
        int earlier = waitsForCaller ? 0 : random.nextInt(others.size() + 1);
        vanish(others.subList(0, earlier), vanishing);
        if (random.nextBoolean()) {
            disqualify(guest, how);
            pause(2_000);
            if (waitsForCaller) {
                timer.run(settling);
            }
            vanish(List.of(guest), vanishing);
        } else {
            vanish(List.of(guest), vanishing);
            disqualify(guest, how);
            if (how == Disqualification.TAGS && !expires) {
                node.failCheck(guest.port);
            }
        }
        vanish(others.subList(earlier, others.size()), vanishing);
        timer.run(Duration.ofSeconds(10));
        reveal(others);
        guest.hiddenUntilNanos = timer.getAsLong();
        node.withdrawn.add(guest.port);
        node.remove(guest.port);
        timer.run(settling);
        node.remove(AUDITOR_PORT);
        node.upload(GUEST_AXIOMS);
        timer.run(settling.plus(ONTOLOGY_POLL));
    }

    private void disqualify(Life life, Disqualification how) {
        end(life, "is disqualified by " + how);
        life.isDisqualified = true;
        String provider = life.offer.provider();
        switch (how) {
            case TAGS -> node.register(life.port, "retired");
            case STATEMENT ->
                node.register("auditor", AUDITOR_PORT, TestShop.fact(":licence-" + provider + " :revoked :yes"));
            case SUSPENSION -> node.upload(GUEST_AXIOMS + ":" + provider + " :suspended :yes .");
            case HIERARCHY -> node.upload(CLASSES);
        }
    }

    /** Changes the description of a service that no query selects. */
    void changeUnrelated(int step) {
        node.register(
                "stock",
                60_000 + step % 10,
                TestShop.describe(":depot" + step % 10 + " a :warehouse ; :fee " + step + " ."));
    }

    private void replace(List<Offer> former, List<Offer> successors) {
        successors.forEach(this::deploy);
        pause(2_000);
        running().stream().filter(life -> former.contains(life.offer)).forEach(this::leave);
    }

    /** The registry loses everything, and the hosts register again one by one. */
    void restartRegistry() {
        log.add(timer.getAsLong() / 1_000_000 + " the registry restarts");
        node.rejection = Optional.of(new Unreachable("refused"));
        history.forEach(life -> node.remove(life.port));
        timer.run(Duration.ofSeconds(8));
        node.rejection = Optional.empty();
        List<Life> lives = new ArrayList<>(running());
        Collections.shuffle(lives, random);
        for (Life life : lives) {
            pause(Math.min(3_000, 1 + 15_000 / lives.size()));
            node.register(life.port, life.offer.tags());
        }
    }

    private Offer nextVersion(Offer offer) {
        return newOffer(offer.provider(), offer.from(), offer.to());
    }

    private Offer newOffer(String provider, int from, int to) {
        return new Offer(provider, from, to, 1_000 * random.nextInt(10) + ++versions, form);
    }

    private void deploy(Offer offer) {
        for (int hosts = random.nextInt(4) == 0 ? 2 + random.nextInt(random.nextBoolean() ? 2 : 19) : 1;
                hosts > 0;
                hosts--) {
            start(++ports, offer);
        }
    }

    private Life start(int port, Offer offer) {
        Life life = new Life(port, offer, timer.getAsLong());
        log.add(life.fromNanos / 1_000_000 + " " + port + " starts " + offer);
        history.add(life);
        node.withdrawn.remove(port);
        node.register(port, offer.tags());
        return life;
    }

    private void leave(Life life) {
        node.withdrawn.add(life.port);
        if (random.nextInt(3) == 0) {
            end(life, "is drained");
            node.register(
                    SimulatedClient.instance("pay", life.port).withStatus(InstanceStatus.DRAINING), life.offer.tags());
        } else {
            end(life, "deregisters");
            node.remove(life.port);
        }
    }

    private void end(Life life, String how) {
        life.untilNanos = timer.getAsLong();
        log.add(life.untilNanos / 1_000_000 + " " + life.port + " " + how);
    }

    private void pause(int millisMax) {
        timer.run(Duration.ofMillis(random.nextInt(3) == 0 ? 0 : random.nextInt(millisMax)));
    }

    /** Returns whether some matching host was running at every moment of a period. */
    boolean hadHostThroughout(Predicate<Offer> matches, long fromNanos, long untilNanos) {
        long coveredNanos = fromNanos;
        for (Life life : history) {
            if (matches.test(life.offer) && life.covers(coveredNanos)) {
                coveredNanos = life.untilNanos;
            }
        }
        return coveredNanos > untilNanos;
    }
}
