// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.ServiceName;
import io.tagbahn.model.Unauthorized;
import java.util.Optional;

/** Something that ended a lease or kept it from being renewed. Its id is a store key. */
public sealed interface LeaseEvent {

    InstanceId id();

    /** Returns the time of the event on the clock that orders writes across nodes. */
    long atMillis();

    /** A home removed a record because its lease had expired. */
    record Expired(Change.RecordCopy record, long atMillis) implements LeaseEvent {

        @Override
        public InstanceId id() {
            return record.id();
        }

        public ServiceName service() {
            return record.instance().serviceName();
        }
    }

    /**
     * An instance was removed on purpose.
     *
     * @param service empty if the node that took the request knew nothing of the instance
     */
    record Deregistered(InstanceId id, Optional<ServiceName> service, long generation, long atMillis)
            implements LeaseEvent {}

    /** A heartbeat was unauthorized. Its instance may not exist. */
    record Denied(InstanceId id, Unauthorized.Reason reason, long atMillis) implements LeaseEvent {}
}
