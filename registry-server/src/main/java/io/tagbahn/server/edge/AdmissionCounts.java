// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge;

import io.tagbahn.model.Criticality;
import io.tagbahn.server.admission.AdmissionDecision;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts admission decisions by criticality. Thread-safe. */
public final class AdmissionCounts {

    private final Map<AdmissionDecision, Map<Criticality, LongAdder>> counts = new EnumMap<>(AdmissionDecision.class);

    AdmissionCounts() {
        for (AdmissionDecision decision : AdmissionDecision.values()) {
            Map<Criticality, LongAdder> of = new EnumMap<>(Criticality.class);
            for (Criticality criticality : Criticality.values()) {
                of.put(criticality, new LongAdder());
            }
            counts.put(decision, of);
        }
    }

    void count(AdmissionDecision decision, Criticality criticality) {
        adder(decision, criticality).increment();
    }

    public long counted(AdmissionDecision decision, Criticality criticality) {
        return adder(decision, criticality).sum();
    }

    private LongAdder adder(AdmissionDecision decision, Criticality criticality) {
        return Objects.requireNonNull(
                Objects.requireNonNull(counts.get(decision)).get(criticality));
    }

    /** Returns all counts, keyed by {@code decision.criticality}. */
    public Map<String, Long> all() {
        Map<String, Long> all = new TreeMap<>();
        for (AdmissionDecision decision : AdmissionDecision.values()) {
            for (Criticality criticality : Criticality.values()) {
                String name = decision.name() + "." + criticality.name();
                all.put(name.toLowerCase(Locale.ROOT).replace('_', '-'), counted(decision, criticality));
            }
        }
        return all;
    }
}
