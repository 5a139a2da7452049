// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A registration as its homes know it.
 *
 * @param instance with the status that it says of itself
 * @param tags sorted; the service name isn't among them
 * @param lease how long it is from one renewal
 * @param left what was left of it when it was read
 * @param operatorStatus what an operator says of the instance
 * @param operatorReason why, where that was said
 * @param failing why it fails the checks of the registry; absent where it doesn't, or isn't checked
 */
public record RegistrationView(
        Instance instance,
        List<String> tags,
        long generation,
        Duration lease,
        Duration left,
        Optional<InstanceStatus> operatorStatus,
        Optional<String> operatorReason,
        Optional<String> failing) {

    public RegistrationView {
        tags = List.copyOf(tags);
    }

    /** @param mayRead asked of each tag; the others are left out */
    static RegistrationView of(Change.RecordCopy record, Predicate<String> mayRead) {
        String name = record.instance().serviceName().value();
        boolean said = record.word().status() != InstanceStatus.UP;
        return new RegistrationView(
                record.instance(),
                record.entries().stream()
                        .filter(entry -> !entry.equals(name) && mayRead.test(entry))
                        .toList(),
                record.generation(),
                Duration.ofMillis(record.leaseMillis()),
                Duration.ofMillis(record.leftMillis()),
                said ? Optional.of(record.word().status()) : Optional.empty(),
                said ? Optional.of(record.word().reason()).filter(reason -> !reason.isEmpty()) : Optional.empty(),
                Optional.of(record.verdict()).filter(HealthVerdict::failing).map(HealthVerdict::reason));
    }

    /** The same with tags that are equal to those that it has. */
    public RegistrationView withTags(List<String> equal) {
        return new RegistrationView(instance, equal, generation, lease, left, operatorStatus, operatorReason, failing);
    }

    /** What holds: the strictest of what the instance and what an operator says, and of what its checks come to. */
    public InstanceStatus status() {
        return failing.isPresent()
                ? InstanceStatus.OUT_OF_SERVICE
                : operatorStatus.map(instance.status()::stricter).orElse(instance.status());
    }
}
