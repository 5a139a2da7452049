// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.edge.Operation;
import io.tagbahn.server.service.Services;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.thrift.Registry;
import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OperationTest {

    private static final List<String> IDL_METHODS = Stream.of(Discovery.Iface.class, Registry.Iface.class)
            .flatMap(service -> Stream.of(service.getMethods()))
            .map(Method::getName)
            .distinct()
            .toList();

    @Test
    void everyIdlMethodHasExactlyOneOperation() {
        assertThat(Stream.of(Operation.values()).flatMap(operation -> operation.thriftMethod().stream()))
                .containsExactlyInAnyOrderElementsOf(IDL_METHODS);
    }

    @Test
    @SuppressWarnings({"NullAway", "DataFlowIssue"}) // only the method names are read
    void everyIdlMethodIsServed() {
        Services unused = new Services(null, null, null, null, null, null, null, null, null, null, null, null);

        assertThat(ThriftEdge.serviceOf(unused, null, null).methodNames())
                .containsExactlyInAnyOrderElementsOf(IDL_METHODS);
    }

    @Test
    void operationsThatAreNeverShedDoNotFeedTheConcurrencyLimit() {
        assertThat(Operation.values())
                .filteredOn(operation -> operation.criticality().isEmpty())
                .containsExactly(Operation.STATUS, Operation.DIAGNOSTIC)
                .noneMatch(Operation::feedsConcurrencyLimit);
    }
}
