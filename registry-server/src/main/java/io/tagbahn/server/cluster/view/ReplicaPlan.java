// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.view;

import io.tagbahn.server.ring.Placement;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of replicas that a cluster uses, or the two numbers between which it is changing.
 *
 * <p>During a change, reads use the lower number and writes the higher one. The owners for a lower number are among those
 * for a higher one, so nodes that are one step apart still write wherever the other reads.
 *
 * @param version rises at the start and at the end of each change
 * @param prepared whether the member that announces the plan has its data for the change
 */
public record ReplicaPlan(long version, int from, int to, boolean prepared) {

    /** The greatest plan wins. The numbers decide between nodes that have started separately. */
    public static final Comparator<ReplicaPlan> PRECEDENCE = Comparator.comparingLong(ReplicaPlan::version)
            .thenComparingInt(ReplicaPlan::to)
            .thenComparingInt(ReplicaPlan::from);

    private static final String PREPARED = ",prepared";
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]?");
    private static final Pattern FIELDS = Pattern.compile("([0-9]{1,18}),(\\w+),(\\w+)(" + PREPARED + ")?");

    /** Returns the plan of a cluster that has always used this number. */
    public static ReplicaPlan initial(int replicas) {
        return new ReplicaPlan(0, replicas, replicas, false);
    }

    /** Reads the result of {@link #format}. Returns empty for any other text. */
    public static Optional<ReplicaPlan> parse(String text) {
        Matcher fields = FIELDS.matcher(text);
        if (!fields.matches()) {
            return Optional.empty();
        }
        OptionalInt from = parseNumber(fields.group(2));
        OptionalInt to = parseNumber(fields.group(3));
        return from.isPresent() && to.isPresent()
                ? Optional.of(new ReplicaPlan(
                        Long.parseLong(fields.group(1)), from.getAsInt(), to.getAsInt(), fields.group(4) != null))
                : Optional.empty();
    }

    /** Reads the result of {@link #formatNumber}. Returns empty for any other text. */
    public static OptionalInt parseNumber(String text) {
        if (text.equals(formatNumber(Placement.ALL))) {
            return OptionalInt.of(Placement.ALL);
        }
        return NUMBER.matcher(text).matches() && Integer.parseInt(text) <= Placement.REPLICAS_MAX
                ? OptionalInt.of(Integer.parseInt(text))
                : OptionalInt.empty();
    }

    /** Returns a number of replicas as gossip carries it. */
    public static String formatNumber(int replicas) {
        return Placement.format(replicas);
    }

    /** Returns the plan as gossip carries it, such as {@code 1,3,all,prepared}. */
    public String format() {
        return version + "," + formatNumber(from) + "," + formatNumber(to) + (prepared ? PREPARED : "");
    }

    public boolean isChanging() {
        return from != to;
    }

    public int forReads() {
        return Math.min(from, to);
    }

    public int forWrites() {
        return Math.max(from, to);
    }

    /** Returns the next step: the start of a change to this number, or the end of the change to it. */
    public ReplicaPlan towards(int replicas) {
        return new ReplicaPlan(version + 1, to, replicas, false);
    }

    public ReplicaPlan withPrepared(boolean isPrepared) {
        return new ReplicaPlan(version, from, to, isPrepared);
    }

    public boolean isSameStep(ReplicaPlan other) {
        return PRECEDENCE.compare(this, other) == 0;
    }

    /** Returns true if, among this many nodes, one of the two plans reads from an owner to which the other does not write. */
    public boolean conflictsWith(ReplicaPlan other, long nodes) {
        return Math.min(forReads(), nodes) > other.forWrites() || Math.min(other.forReads(), nodes) > forWrites();
    }
}
