// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.ImportMetadata;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceStatus;
import io.tagbahn.model.ListedInstance;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.protocol.Authors;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedChecks;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.WeightOverride;
import io.tagbahn.server.store.ImportedCopies;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A registration as stored on its homes.
 *
 * @param instance the instance, with its self-reported status and weight
 * @param tags sorted, without the service name
 * @param lease the lease duration; zero if the registration is persistent
 * @param remaining the remaining lease time when the record was read
 * @param operatorStatus the status override, if any
 * @param operatorReason the reason given for the override, if any
 * @param health the verdict of the health check, if the instance has one
 * @param overriddenBy who set the override, if that is known
 * @param overriddenAt when the override was set, if that is known
 * @param operatorWeight the weight override, which may not be set
 * @param restored whether the lease comes from a checkpoint, and has had no heartbeat since
 */
public record RegistrationView(
        Instance instance,
        List<String> tags,
        long generation,
        Duration lease,
        Duration remaining,
        Optional<InstanceStatus> operatorStatus,
        Optional<String> operatorReason,
        HealthVerdict health,
        Optional<String> overriddenBy,
        Optional<Instant> overriddenAt,
        WeightOverride operatorWeight,
        boolean restored) {

    public RegistrationView {
        tags = List.copyOf(tags);
    }

    /** Creates a view whose override, if any, has no known author or time. */
    public RegistrationView(
            Instance instance,
            List<String> tags,
            long generation,
            Duration lease,
            Duration remaining,
            Optional<InstanceStatus> operatorStatus,
            Optional<String> operatorReason,
            HealthVerdict health) {
        this(
                instance,
                tags,
                generation,
                lease,
                remaining,
                operatorStatus,
                operatorReason,
                health,
                Optional.empty(),
                Optional.empty(),
                WeightOverride.NONE,
                false);
    }

    /** Returns a record as its users know it, without store keys. */
    public static RegistrationView of(Change.RecordCopy record) {
        Instance instance = StoreKeys.plain(record.instance());
        String name = instance.serviceName().value();
        OperatorOverride override = OverrideReasons.unmarked(record.override());
        boolean overridden = override.status() != InstanceStatus.UP;
        return new RegistrationView(
                instance,
                record.entries().stream()
                        .map(StoreKeys::plain)
                        .filter(entry -> !entry.equals(name))
                        .toList(),
                record.generation(),
                record.isPersistent() ? Duration.ZERO : Duration.ofMillis(record.leaseMillis()),
                record.isPersistent() ? Duration.ZERO : Duration.ofMillis(record.leftMillis()),
                overridden ? Optional.of(override.status()) : Optional.empty(),
                overridden ? Optional.of(override.reason()).filter(reason -> !reason.isEmpty()) : Optional.empty(),
                record.verdict(),
                Optional.of(override.author()).filter(author -> overridden && !author.isEmpty()),
                overridden ? Authors.timeOf(override.version()) : Optional.empty(),
                record.override().weight().appliesTo(instance) ? override.weight() : WeightOverride.NONE,
                record.restored());
    }

    public RegistrationView with(Instance newInstance, List<String> newTags) {
        return new RegistrationView(
                newInstance,
                newTags,
                generation,
                lease,
                remaining,
                operatorStatus,
                operatorReason,
                health,
                overriddenBy,
                overriddenAt,
                operatorWeight,
                restored);
    }

    /** Returns the registration as it would be if nothing kept calls from it. */
    public RegistrationView asIfAvailable() {
        return new RegistrationView(
                instance.withStatus(InstanceStatus.UP).withWeight(weight() > 0 ? weight() : Instance.WEIGHT_DEFAULT),
                tags,
                generation,
                lease,
                remaining,
                Optional.empty(),
                Optional.empty(),
                HealthVerdict.NONE);
    }

    /** Returns the registration as it would be with another effective weight. */
    public RegistrationView withWeight(int newWeight) {
        return newWeight == weight()
                ? this
                : new RegistrationView(
                        instance.withWeight(newWeight),
                        tags,
                        generation,
                        lease,
                        remaining,
                        operatorStatus,
                        operatorReason,
                        health,
                        Optional.empty(),
                        Optional.empty(),
                        WeightOverride.NONE,
                        restored);
    }

    /** Returns true if the registration has no lease and lasts until it is deregistered. */
    public boolean persistent() {
        return lease.isZero();
    }

    /** Returns true if the instance has a health check or named checks. */
    public boolean isChecked() {
        return instance.check().isPresent() || NamedChecks.areDeclaredBy(instance);
    }

    /** Returns why the health check keeps the instance out of service, or empty if it does not. */
    public Optional<String> failing() {
        return health.failing() ? Optional.of(health.reason()) : Optional.empty();
    }

    /** Returns since when failed checks have kept the instance out of lookups. A verdict's version is its time. */
    public Optional<Instant> failingSince() {
        if (!health.isConfirmedFailure()) {
            return Optional.empty();
        }
        return Authors.timeOf(health.checks().stream()
                .filter(check -> check.status() == CheckStatus.CRITICAL)
                .mapToLong(CheckResult::since)
                .min()
                .orElse(health.version()));
    }

    /**
     * Returns the effective status: the strictest of the instance's own status, the override and the health verdict.
     */
    public InstanceStatus status() {
        return health.failing()
                ? InstanceStatus.OUT_OF_SERVICE
                : operatorStatus.map(instance.status()::stricter).orElse(instance.status());
    }

    /** Returns the effective weight: the operator's, or else the instance's own. */
    public int weight() {
        return operatorWeight.value().orElse(instance.weight());
    }

    /** Returns the instance with its effective status and weight. */
    public Instance effective() {
        return operatorWeight.applyTo(instance).withStatus(status());
    }

    /** Returns true for a leased copy that its importer has not renewed within its period of trust. */
    public boolean hasSilentImporter() {
        return !persistent()
                && ImportMetadata.isCopy(instance)
                && lease.minus(remaining).compareTo(ImportMetadata.trust(instance)) > 0;
    }

    /** Returns false if the process may have gone: its lease is overdue, or only a checkpoint or a silent importer vouches for it. */
    public boolean isConfirmed() {
        return persistent() || !(restored || remaining.isZero() || hasSilentImporter());
    }

    /** Like {@link #effective}, with the mark that lookups add to an unconfirmed copy. */
    public Instance asLookedUp() {
        return ImportedCopies.marked(effective(), hasSilentImporter());
    }

    /** Describes the weight override, if there is one. */
    public Optional<ListedInstance.WeightInfo> weightInfo() {
        return Optional.of(operatorWeight)
                .filter(WeightOverride::isSet)
                .map(override -> new ListedInstance.WeightInfo(
                        instance.weight(),
                        Optional.of(override.reason()).filter(reason -> !reason.isEmpty()),
                        Optional.of(override.author()).filter(author -> !author.isEmpty()),
                        Authors.timeOf(override.version())));
    }
}
