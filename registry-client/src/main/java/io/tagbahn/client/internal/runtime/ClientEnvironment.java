// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.runtime;

import io.tagbahn.client.internal.transport.RegistryNode;
import io.tagbahn.client.internal.watches.ClientContext;
import io.tagbahn.concurrent.Scheduler;
import io.tagbahn.semantics.internal.limits.CpuClock;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/** The threads and nodes that a client uses. A simulation replaces them, to run a whole client on one thread in virtual time. */
public interface ClientEnvironment {

    ClientEnvironment REAL = new ClientEnvironment() {};

    default Scheduler timer(Scheduler real) {
        return real;
    }

    default Executor executor(Executor real) {
        return real;
    }

    /** See {@link ClientContext#workers}. */
    default ExecutorService workers(ClientContext.Job job, ExecutorService real) {
        return real;
    }

    default OptionalLong threadCpuNanos() {
        return CpuClock.nanos();
    }

    default RegistryNode node(RegistryNode real) {
        return real;
    }
}
