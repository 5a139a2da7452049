// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.load;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * A weighted mix of operations, such as {@code tagDiscover=90,register=10}, or a single operation.
 *
 * @param shares integer weights with any sum
 */
public record Mix(Map<Operation, Integer> shares) {

    private static final int SHARE_MAX = 1_000_000;

    public Mix {
        shares = Map.copyOf(shares);
        if (shares.isEmpty() || shares.values().stream().anyMatch(share -> share < 1 || share > SHARE_MAX)) {
            throw new IllegalArgumentException(
                    "a mix needs at least one share, each between 1 and " + SHARE_MAX + ", got " + shares);
        }
    }

    /** @throws IllegalArgumentException if the text is not a valid mix */
    public static Mix parse(String text) {
        Map<Operation, Integer> shares = new EnumMap<>(Operation.class);
        for (String part : text.split(",", -1)) {
            String[] pair = part.strip().split("=", 2);
            Operation operation = Operation.named(pair[0])
                    .orElseThrow(() -> new IllegalArgumentException("unknown operation '" + pair[0] + "'"));
            try {
                if (shares.put(operation, pair.length == 1 ? 1 : Integer.parseInt(pair[1])) != null) {
                    throw new IllegalArgumentException("duplicate operation " + pair[0]);
                }
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException("share must be an integer, got '" + pair[1] + "'", e);
            }
        }
        return new Mix(shares);
    }

    List<Operation> operations() {
        List<Operation> operations = new ArrayList<>(shares.keySet());
        operations.sort(null);
        return operations;
    }

    /** Picks a random operation by weight. */
    Operation next(RandomGenerator random) {
        int sum = shares.values().stream().mapToInt(Integer::intValue).sum();
        int drawn = random.nextInt(sum);
        for (Operation operation : operations()) {
            drawn -= shares.getOrDefault(operation, 0);
            if (drawn < 0) {
                return operation;
            }
        }
        throw new IllegalStateException("shares " + shares + " do not add up to " + sum);
    }

    /** The format that {@link #parse} reads; only the name if there is one operation. */
    @Override
    public String toString() {
        List<Operation> operations = operations();
        return operations.size() == 1
                ? operations.get(0).method()
                : operations.stream()
                        .map(each -> each.method() + "=" + shares.get(each))
                        .collect(Collectors.joining(","));
    }
}
