// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import io.tagbahn.model.Instance;
import io.tagbahn.model.Registrant;
import io.tagbahn.server.protocol.HealthVerdict;
import io.tagbahn.server.protocol.NamedChecks;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The health verdicts with which registrations start. */
public final class InitialVerdicts {

    /** The version of a restored verdict. It is the same on all nodes, and any other verdict wins over it. */
    private static final long RESTORED = 1;

    private InitialVerdicts() {}

    /**
     * Returns the verdict of a registration. A new one, a new process, or one with a different check starts as not checked. The verdict
     * gets a version even if none is known here, because a node that missed the end of the previous registration still has
     * its verdict.
     *
     * @param before the instance that is replaced, if any
     * @param previous its verdict
     * @param version supplies a version above the previous one
     */
    public static HealthVerdict registered(
            Instance instance,
            Registrant registrant,
            @Nullable Instance before,
            HealthVerdict previous,
            LongSupplier version) {
        if (NamedChecks.areDeclaredBy(instance)) {
            return before != null && before.host().equals(instance.host())
                    ? NamedChecks.of(instance).registered(NamedChecks.of(before), previous, version.getAsLong())
                    : NamedChecks.of(instance).registered(NamedChecks.NONE, HealthVerdict.NONE, version.getAsLong());
        }
        boolean checkedAsBefore = before != null
                && (registrant != Registrant.NEW_PROCESS || instance.check().isEmpty())
                && before.isCheckedAs(instance)
                && previous.checks().isEmpty();
        if (checkedAsBefore || (previous.version() == 0 && instance.check().isEmpty())) {
            return previous;
        }
        // The registry has lost a running process, whose callers must not wait for another probe.
        boolean wasLost = before == null && registrant == Registrant.SAME_PROCESS;
        // A broken provider that keeps restarting must not be listed each time until its check has failed again.
        boolean succeedsFailure = registrant == Registrant.NEW_PROCESS
                && before != null
                && before.isCheckedAs(instance)
                && previous.failing();
        return instance.check()
                .map(check -> HealthVerdict.initial(
                        (check.hiddenUntilPass() && !wasLost) || succeedsFailure, version.getAsLong()))
                .orElseGet(() -> new HealthVerdict(false, "", version.getAsLong()));
    }

    /** Returns true if a verdict stands for unknown results. Earlier releases write only such verdicts to disk. */
    static boolean isRestored(HealthVerdict verdict) {
        return verdict.version() <= RESTORED;
    }

    /** Returns the verdict of a persistent instance whose results are unknown. */
    static HealthVerdict restored(Instance instance) {
        return NamedChecks.areDeclaredBy(instance)
                ? HealthVerdict.of(NamedChecks.of(instance).results(HealthVerdict.NONE), RESTORED)
                : registered(instance, Registrant.UNKNOWN, null, HealthVerdict.NONE, () -> RESTORED);
    }
}
