// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.replication;

import io.tagbahn.model.InstanceId;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CopyDigest;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.InstanceDigest;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.OverrideCopy;
import io.tagbahn.server.protocol.PersistentCopy;
import io.tagbahn.server.protocol.WeightOverride;
import io.tagbahn.server.store.InstanceView;
import io.tagbahn.server.store.Utf8;
import java.util.List;
import java.util.function.ToLongFunction;

/** Upper bounds on encoded sizes, used to split replication traffic into messages. */
public final class BatchLimits {

    /** Numbers and field headers of a change, in any Thrift protocol. */
    private static final long CHANGE_BYTES = 80;

    /** Numbers and field headers of a health verdict. */
    private static final long VERDICT_BYTES = 28;

    /** Numbers and field headers of an instance digest. */
    private static final long DIGEST_BYTES = 48;

    /** The length prefix of a string. */
    private static final long TEXT_BYTES = 5;

    private BatchLimits() {}

    /** Returns an upper bound on the encoded size of a change. */
    public static long bytesOf(Change change) {
        if (change instanceof Change.RecordCopy copy) {
            return CHANGE_BYTES
                    + InstanceView.encodedBytesMax(copy.instance())
                    + bytesOf(copy.entries())
                    + bytesOf(copy.override())
                    + bytesOf(copy.verdict());
        } else if (change instanceof Change.PostedCopy copy) {
            return CHANGE_BYTES
                    + InstanceView.encodedBytesMax(copy.instance())
                    + bytesOf(copy.entries())
                    + bytesOf(copy.override())
                    + bytesOf(copy.verdict());
        }
        return CHANGE_BYTES + bytesOf(change.id());
    }

    private static long bytesOf(List<String> entries) {
        long bytes = 0;
        for (String entry : entries) {
            bytes += TEXT_BYTES + Utf8.length(entry);
        }
        return bytes;
    }

    private static long bytesOf(OperatorOverride override) {
        return TEXT_BYTES
                + Utf8.length(override.reason())
                + bytesOfService(override.service())
                + bytesOf(override.weight());
    }

    private static long bytesOf(WeightOverride weight) {
        return weight.version() == 0
                ? 0
                : 4 * Long.BYTES
                        + 2 * TEXT_BYTES
                        + Utf8.length(weight.reason())
                        + Utf8.length(weight.author())
                        + bytesOfService(weight.service());
    }

    private static long bytesOfService(String name) {
        return name.isEmpty() ? 0 : TEXT_BYTES + Utf8.length(name);
    }

    private static long bytesOf(HealthVerdict verdict) {
        long bytes = VERDICT_BYTES + Utf8.length(verdict.reason());
        for (CheckResult check : verdict.checks()) {
            bytes += VERDICT_BYTES + TEXT_BYTES + Utf8.length(check.checkId()) + Utf8.length(check.output());
        }
        return bytes;
    }

    /** Returns an upper bound on the encoded size of an instance id. */
    public static long bytesOf(InstanceId id) {
        return TEXT_BYTES + Utf8.length(id.value());
    }

    /** Returns an upper bound on the encoded size of a persistent registration or its tombstone. */
    public static long bytesOf(PersistentCopy copy) {
        return CHANGE_BYTES
                + bytesOf(copy.id())
                + copy.record().map(BatchLimits::bytesOf).orElse(0L);
    }

    /** Returns an upper bound on the encoded size of a status override. */
    public static long bytesOf(OverrideCopy copy) {
        return bytesOf(copy.id())
                + Utf8.length(copy.override().reason())
                + bytesOfService(copy.override().service())
                + bytesOf(copy.override().weight())
                + 4 * Long.BYTES;
    }

    /** Returns an upper bound on the encoded size of an instance digest. */
    public static long bytesOf(InstanceDigest digest) {
        return DIGEST_BYTES + Utf8.length(digest.id().value());
    }

    /** Returns an upper bound on the encoded size of the digest of a copy. */
    public static long bytesOf(CopyDigest digest) {
        return DIGEST_BYTES
                + bytesOf(digest.id())
                + (Integer.BYTES + 1L) * digest.entries().size();
    }

    /** Returns the longest prefix that fits into one message; at least one element unless the list is empty. */
    public static <T> List<T> first(List<T> all, int countMax, long bytesMax, ToLongFunction<? super T> bytesOf) {
        long bytes = 0;
        int count = 0;
        while (count < Math.min(countMax, all.size())) {
            bytes += bytesOf.applyAsLong(all.get(count));
            if (bytes > bytesMax && count > 0) {
                break;
            }
            count++;
        }
        return all.subList(0, count);
    }
}
