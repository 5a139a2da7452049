// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.protocol.Change;
import io.tagbahn.server.protocol.CheckResult;
import io.tagbahn.server.protocol.CheckStatus;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.OperatorOverride;
import io.tagbahn.server.protocol.RecordFingerprint;
import io.tagbahn.thrift.peer.NamedCheckResult;
import io.tagbahn.thrift.peer.PostedCopy;
import io.tagbahn.thrift.peer.RecordCopy;
import io.tagbahn.thrift.peer.Removal;
import io.tagbahn.wire.WireInstance;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Maps replicated {@link Change}s to and from their Thrift types. */
public final class WireChange {

    private WireChange() {}

    public static List<io.tagbahn.thrift.peer.Change> toWire(List<Change> changes) {
        List<io.tagbahn.thrift.peer.Change> wire = new ArrayList<>(changes.size());
        changes.forEach(change -> wire.add(toWire(change)));
        return wire;
    }

    public static io.tagbahn.thrift.peer.Change toWire(Change change) {
        return switch (change) {
            case Change.RecordCopy copy -> io.tagbahn.thrift.peer.Change.record(record(copy));
            case Change.PostedCopy copy -> {
                PostedCopy wire =
                        new PostedCopy(WireInstance.toWire(copy.instance()), copy.entries(), copy.generation());
                if (!copy.fingerprint().equals(RecordFingerprint.UNKNOWN)) {
                    wire.setFingerprint(copy.fingerprint().hash())
                            .setRecordEntries(copy.fingerprint().entries());
                }
                yield io.tagbahn.thrift.peer.Change.posted(wire.setWord(override(copy.override()))
                        .setOrigin(copy.origin())
                        .setVerdict(verdict(copy.verdict())));
            }
            case Change.Removal removal -> {
                Removal wire = new Removal(removal.id().value(), removal.generation());
                if (removal.ended()) {
                    wire.setEnded(true);
                }
                if (removal.keptMillis() != Long.MAX_VALUE) {
                    wire.setKeptMillis(removal.keptMillis());
                }
                yield io.tagbahn.thrift.peer.Change.removal(wire);
            }
            default -> throw new IllegalArgumentException("no Thrift mapping for " + change);
        };
    }

    /** @throws InvalidArgument if a change is invalid; the field names its index */
    public static List<Change> fromWire(List<io.tagbahn.thrift.peer.Change> wire) {
        List<Change> changes = new ArrayList<>(wire.size());
        for (int i = 0; i < wire.size(); i++) {
            try {
                changes.add(fromWire(wire.get(i)));
            } catch (InvalidArgument e) {
                throw e.within("changes[" + i + "]");
            }
        }
        return changes;
    }

    static Change fromWire(io.tagbahn.thrift.peer.Change wire) {
        if (wire.isSetRecord()) {
            return record(wire.getRecord());
        } else if (wire.isSetPosted()) {
            PostedCopy copy = wire.getPosted();
            return new Change.PostedCopy(
                    WireInstance.fromWire(copy.getInstance()),
                    copy.getEntries(),
                    positive("generation", copy.getGeneration()),
                    override(copy.getWord()),
                    copy.getOrigin(),
                    verdict(copy.getVerdict()),
                    new RecordFingerprint(copy.getFingerprint(), copy.getRecordEntries()));
        } else if (wire.isSetRemoval()) {
            Removal removal = wire.getRemoval();
            return new Change.Removal(
                    new InstanceId(removal.getInstanceId()),
                    positive("generation", removal.getGeneration()),
                    removal.isEnded(),
                    removal.isSetKeptMillis() ? Math.max(0, removal.getKeptMillis()) : Long.MAX_VALUE);
        }
        throw new InvalidArgument("kind", "unknown kind of change");
    }

    static RecordCopy record(Change.RecordCopy copy) {
        RecordCopy wire = new RecordCopy(
                WireInstance.toWire(copy.instance()),
                copy.entries(),
                copy.generation(),
                copy.leaseMillis(),
                copy.leftMillis());
        if (copy.restored()) {
            wire.setRestored(true);
        }
        return wire.setWord(override(copy.override())).setOrigin(copy.origin()).setVerdict(verdict(copy.verdict()));
    }

    static Change.RecordCopy record(RecordCopy wire) {
        return new Change.RecordCopy(
                WireInstance.fromWire(wire.getInstance()),
                wire.getEntries(),
                positive("generation", wire.getGeneration()),
                Math.toIntExact(positive("leaseMillis", wire.getLeaseMillis())),
                wire.getLeftMillis(),
                override(wire.getWord()),
                wire.getOrigin(),
                verdict(wire.getVerdict()),
                wire.isRestored());
    }

    static long positive(String field, long value) {
        if (value < 1) {
            throw new InvalidArgument(field, "must be at least 1, got " + value);
        }
        return value;
    }

    private static io.tagbahn.thrift.peer.@Nullable Word override(OperatorOverride override) {
        return override.latestVersion() == 0 ? null : WireOverride.toWire(override);
    }

    private static OperatorOverride override(io.tagbahn.thrift.peer.@Nullable Word wire) {
        return wire == null ? OperatorOverride.NONE : WireOverride.fromWire(wire);
    }

    private static io.tagbahn.thrift.peer.@Nullable Verdict verdict(HealthVerdict verdict) {
        if (verdict.version() == 0) {
            return null;
        }
        var wire = new io.tagbahn.thrift.peer.Verdict(verdict.failing(), verdict.reason(), verdict.version());
        for (CheckResult check : verdict.checks()) {
            wire.addToChecks(
                    new NamedCheckResult(check.checkId(), check.status().text(), check.output(), check.since()));
        }
        return wire;
    }

    private static HealthVerdict verdict(io.tagbahn.thrift.peer.@Nullable Verdict wire) {
        if (wire == null) {
            return HealthVerdict.NONE;
        }
        List<CheckResult> checks = wire.isSetChecks()
                ? wire.getChecks().stream()
                        .map(check -> new CheckResult(
                                check.getCheckId(),
                                CheckStatus.parse("verdict.checks", check.getStatus()),
                                check.getOutput(),
                                check.getSince()))
                        .toList()
                : List.of();
        return new HealthVerdict(
                wire.isFailing(), wire.getReason(), positive("verdict.version", wire.getVersion()), checks);
    }
}
