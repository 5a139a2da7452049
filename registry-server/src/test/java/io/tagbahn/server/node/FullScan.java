// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import io.tagbahn.model.ChangeVerdict;
import io.tagbahn.model.DegradedReason;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceChange;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.Namespace;
import io.tagbahn.model.StoreKeys;
import io.tagbahn.server.access.Access;
import io.tagbahn.server.callers.ClusterLookups;
import io.tagbahn.server.callers.ServicesByAddress;
import io.tagbahn.server.callers.report.CallerNames;
import io.tagbahn.server.callers.report.CallerRecord;
import io.tagbahn.server.callers.report.Withdrawal;
import io.tagbahn.server.listing.RegistrationReader;
import io.tagbahn.server.listing.RegistrationView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** Judges a change by a copy of every registration, as a reference for the check that reads only what it needs. */
final class FullScan {

    private FullScan() {}

    /** @param scanned how complete the judge should take the copy to be */
    static ChangeVerdict verdict(Node node, Namespace namespace, InstanceChange change, DegradedReason scanned) {
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        Map<InstanceId, RegistrationView> all = new HashMap<>();
        Map<Namespace, ServicesByAddress> addresses = new HashMap<>();
        RegistrationReader.ofAll(node.cluster())
                .forEach(
                        each -> {
                            Instance instance = each.instance();
                            all.put(StoreKeys.key(instance.namespace(), instance.id()), each);
                            addresses
                                    .computeIfAbsent(instance.namespace(), first -> new ServicesByAddress())
                                    .add(instance.host(), instance.serviceName().value());
                        },
                        Runnable::run,
                        deadlineNanos)
                .toCompletableFuture()
                .join();
        List<RegistrationView> leaving = change.ids().stream()
                .flatMap(id -> Stream.ofNullable(all.get(StoreKeys.key(namespace, id))))
                .toList();
        CallerRecord record = node.callers();
        ClusterLookups rows = record.concerning(
                        Set.of(),
                        OptionalLong.empty(),
                        leaving.stream().map(RegistrationView::asIfAvailable).toList(),
                        node.closure(),
                        deadlineNanos)
                .toCompletableFuture()
                .join();
        return new Withdrawal(record, Access.open().caller(Optional.empty()).in(namespace), change, leaving, rows)
                .judge(all, scanned, new CallerNames(addresses, record.local().nowMillis()), () -> {})
                .verdict();
    }
}
