// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.leases;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.internal.transport.RegistryCalls;
import io.tagbahn.client.internal.transport.TagParts;
import io.tagbahn.client.internal.transport.Timing;
import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.LeaseGrant;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.Registrant;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Tag;
import io.tagbahn.model.TagWarning;
import io.tagbahn.model.TagsWithAxioms;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends register and deregister calls, splitting long tag lists across several calls. */
record RegisteringCalls(RegistryCalls calls, RegistryClientConfig config, Timing timing) {

    private static final Pattern TAG_FIELD = Pattern.compile("serviceTags\\[(\\d{1,9})](.*)");

    /**
     * Replaces the instance's registration: one REPLACE, then one ADD per further part, in sequence and with the same
     * generation. Fails if any call fails.
     */
    CompletionStage<LeaseGrant> register(LeaseData data, Registrant registrant) {
        List<List<Tag>> parts = TagParts.split(
                data.tags(),
                config.lease().tagsPerCallMax(),
                config.connection().frameBytesMax(),
                Tag::spelling);
        long deadlineNanos = timing.nowNanos() + config.call().writeTimeout().toNanos();
        return register(data, registrant, parts, 0, 0, deadlineNanos);
    }

    private CompletableFuture<LeaseGrant> register(
            LeaseData data,
            Registrant registrant,
            List<List<Tag>> parts,
            int index,
            int tagsBefore,
            long deadlineNanos) {
        RegisterRequest request = new RegisterRequest(
                data.instance(),
                index == 0 ? TagsWithAxioms.derive(parts.get(0), data.tags()) : parts.get(index),
                Optional.of(config.lease().duration()),
                index == 0 ? RegisterMode.REPLACE : RegisterMode.ADD,
                OptionalLong.of(data.generation()));
        Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - timing.nowNanos()));
        CompletableFuture<LeaseGrant> part = calls.call(
                        left, Criticality.CRITICAL, (node, context) -> node.advertise(request, registrant, context))
                .exceptionallyCompose(error -> CompletableFuture.failedFuture(withListIndex(error, tagsBefore)));
        if (index == parts.size() - 1) {
            return part;
        }
        int tagsSoFar = tagsBefore + parts.get(index).size();
        // Later parts must neither reset the health verdict nor pass new facts off as accepted ones.
        Registrant later = registrant == Registrant.NEW_PROCESS ? Registrant.UNKNOWN : registrant;
        return part.thenCompose(grant -> register(data, later, parts, index + 1, tagsSoFar, deadlineNanos)
                .thenApply(last -> withWarnings(grant, last)));
    }

    CompletionStage<Void> deregister(LeaseRef lease, Duration timeout) {
        return calls.call(timeout, Criticality.CRITICAL, (node, context) -> node.deregister(lease, context))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StaleGeneration
                        ? CompletableFuture.completedFuture(null) // another process has already superseded it
                        : CompletableFuture.failedFuture(error));
    }

    /** Rewrites the index of an invalid tag from its position in the part to its position in the whole list. */
    private static Throwable withListIndex(Throwable error, int tagsBefore) {
        if (Futures.cause(error) instanceof InvalidArgument invalid) {
            Matcher field = TAG_FIELD.matcher(invalid.field());
            if (field.matches()) {
                return invalid.at(
                        "serviceTags[" + (Integer.parseInt(field.group(1)) + tagsBefore) + "]" + field.group(2));
            }
        }
        return error;
    }

    private static LeaseGrant withWarnings(LeaseGrant first, LeaseGrant last) {
        List<TagWarning> warnings = new ArrayList<>(first.warnings());
        warnings.addAll(last.warnings());
        return new LeaseGrant(
                last.instanceId(),
                last.generation(),
                last.lease(),
                last.heartbeat(),
                Math.min(first.copiesMade(), last.copiesMade()),
                last.copiesWanted(),
                warnings);
    }
}
