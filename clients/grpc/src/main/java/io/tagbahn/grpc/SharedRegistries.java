// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.InstanceWatch;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Reference-counted registry clients, one per address, which stay open while a channel uses them. */
final class SharedRegistries {

    private final Function<String, RegistryClient> connect;

    @GuardedBy("this")
    private final Map<String, Shared> byAddress = new HashMap<>();

    private static final class Shared {
        private final RegistryClient client;
        private int loans;

        Shared(RegistryClient client) {
            this.client = client;
        }
    }

    SharedRegistries(Function<String, RegistryClient> connect) {
        this.connect = connect;
    }

    synchronized TagbahnNameResolver.Loan borrow(String address) {
        Shared shared = byAddress.computeIfAbsent(address, text -> new Shared(connect.apply(text)));
        shared.loans++;
        return new TagbahnNameResolver.Loan() {
            @Override
            public InstanceWatch watch(CallTarget hosts, InstanceWatch.Listener listener) {
                return InstanceWatch.of(shared.client, hosts, listener);
            }

            @Override
            public void close() {
                giveBack(address, shared);
            }
        };
    }

    private void giveBack(String address, Shared shared) {
        boolean last;
        synchronized (this) {
            shared.loans--;
            last = shared.loans == 0;
            if (last) {
                byAddress.remove(address);
            }
        }
        if (last) {
            shared.client.close();
        }
    }

    synchronized int open() {
        return byAddress.size();
    }
}
