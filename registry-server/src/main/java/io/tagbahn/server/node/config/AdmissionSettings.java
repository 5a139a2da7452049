// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.server.admission.AdmissionMode;
import io.tagbahn.server.admission.AdmissionTerms;
import io.tagbahn.server.admission.QuotaTerms;
import java.time.Duration;
import java.util.List;

/** The {@code admission.*} and {@code quota.*} settings: load shedding and per-caller rate limits. */
public final class AdmissionSettings {

    public static final Setting<AdmissionMode> MODE = Setting.of(
            "admission.mode",
            Setting.Kind.TEXT,
            "enforce",
            Setting.oneOf(List.of(AdmissionMode.values())),
            "`enforce` sheds load, `observe` only counts what it would shed, `off` does neither.");

    public static final Setting<Duration> DELAY_TARGET = Setting.duration(
            "admission.delay-target",
            "50ms",
            Duration.ofMillis(1),
            Duration.ofSeconds(10),
            "Average queueing delay at which shedding starts.");

    public static final Setting<Duration> DELAY_MAX = Setting.duration(
            "admission.delay-max",
            "400ms",
            Duration.ofMillis(1),
            Duration.ofMinutes(1),
            "Longest queueing delay of a request; half of it for listings and watches. Keep it well below callers' deadlines.");

    public static final Setting<Duration> CRITICAL_DELAY_MAX = Setting.duration(
            "admission.critical-delay-max",
            "2s",
            Duration.ofMillis(1),
            Duration.ofMinutes(1),
            "Longest queueing delay of registrations, heartbeats, deregistrations and status overrides. Keep it well below the lease length.");

    public static final Setting<Integer> QUOTA_RATE = Setting.count(
            "quota.calls-per-second",
            0,
            0,
            100_000_000,
            "Cluster-wide rate per token, namespace and caller name, or else address. 0 is unlimited. Requests that maintain"
                    + " leases are exempt. Same on all nodes.");

    public static final Setting<Integer> QUOTA_BURST = Setting.count(
            "quota.burst",
            1_000,
            1,
            100_000_000,
            "Token bucket size per caller, at least half a second of the rate. Same on all nodes.");

    static final List<Setting<?>> ALL =
            List.of(MODE, DELAY_TARGET, DELAY_MAX, CRITICAL_DELAY_MAX, QUOTA_RATE, QUOTA_BURST);

    private AdmissionSettings() {}

    public static AdmissionTerms read(Settings settings) {
        requireAtLeast(settings, DELAY_MAX, DELAY_TARGET);
        requireAtLeast(settings, CRITICAL_DELAY_MAX, DELAY_MAX);
        return new AdmissionTerms(
                settings.get(MODE),
                settings.get(DELAY_TARGET),
                settings.get(DELAY_MAX),
                settings.get(CRITICAL_DELAY_MAX),
                settings.get(RpcSettings.CALLS));
    }

    public static QuotaTerms quotas(Settings settings) {
        return new QuotaTerms(settings.get(QUOTA_RATE), settings.get(QUOTA_BURST));
    }

    private static void requireAtLeast(Settings settings, Setting<Duration> setting, Setting<Duration> floor) {
        if (settings.get(setting).compareTo(settings.get(floor)) < 0) {
            throw settings.invalid(setting, "must be at least " + settings.describe(floor));
        }
    }
}
