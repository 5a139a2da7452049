// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.HealthCheck;
import io.tagbahn.model.HealthProbe;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.LeaseRef;
import io.tagbahn.model.ServiceName;
import io.tagbahn.server.limits.MemoryLimits;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.protocol.ApplyOutcome;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.PersistentCopy;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The room that a store keeps for the output of health checks does not cost it acknowledged registrations. */
class StoreCapacityTest {

    private static final MemoryLimits MEMORY = MemoryLimits.of(1 << 20);
    private static final Now NOW = new Now(0, 1_700_000_000_000L);
    private static final List<String> ENTRIES = List.of("s");

    private final RegistrationStore store = new RegistrationStore(
            new StoreLimits(1_000_000, 1_000_000, 1_000, 1 << 20, 1_000, 10, MEMORY),
            NodeConfig.defaults().lease());

    private static List<Instance> checked(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> Instance.of(new ServiceName("s"), HostPort.parse("10.0.0.1:80"))
                        .withId(new InstanceId("i" + number))
                        .withCheck(HealthCheck.of(new HealthProbe.Tcp())))
                .toList();
    }

    @Test
    void persistentInstancesWithChecksOpen() {
        boolean isOpen = store.memory()
                .open(
                        checked(300),
                        instance -> store.persistent()
                                .merge(PersistentCopy.of(PersistentRegistrations.record(instance, ENTRIES, 1)), NOW));

        assertThat(isOpen).isTrue();
        assertThat(store.instanceCount()).isEqualTo(300);
    }

    @Test
    void copiesWithChecksAreTakenUntilTheirRecordsFillTheStore() {
        List<Instance> instances = checked(1_000);
        long taken = countTaken(instances, 1);
        assertThat(taken).isBetween(250L, 350L);

        instances.forEach(instance -> store.deregister(new LeaseRef(instance.id(), 0), NOW));

        assertThat(countTaken(instances, NOW.epochMillis() + 1_000)).isEqualTo(taken);
    }

    private long countTaken(List<Instance> instances, long generation) {
        return instances.stream()
                .map(instance -> new Change.RecordCopy(
                        instance, ENTRIES, generation, 30_000, 30_000, OperatorOverride.NONE, 1, HealthVerdict.NONE))
                .filter(copy -> store.apply(copy, NOW).kind() == ApplyOutcome.Kind.TAKEN)
                .count();
    }
}
