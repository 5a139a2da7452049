// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.Instance;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.store.Utf8;

/**
 * Records in the reason of an override which service it was meant for.
 *
 * <p>An override stays on its instance id after the instance has gone. A limited token can choose an id that another
 * service will get later, such as Consul's {@code ID@NODE} or Eureka's {@code service/ID}, and must not put that service out
 * of service in advance.
 */
public final class OverrideReasons {

    public static final int BYTES_MAX = 1024;

    private static final String MARK = " [set for service ";

    private OverrideReasons() {}

    /** Returns the reason to store when a limited token overrides the status of an instance. */
    public static String ofLimitedToken(String reason, Instance instance) {
        String id = instance.id().value();
        String service = instance.serviceName().value();
        boolean mayBeAnothers = (id.contains("@") && !id.startsWith(service + "@"))
                || (id.contains("/") && !id.startsWith(service + "/"));
        return mayBeAnothers ? reason + suffix(instance) : reason;
    }

    /** Returns true if a stored reason was given for a service other than the instance's. */
    public static boolean isForAnotherService(String stored, Instance instance) {
        return stored.contains(MARK) && !stored.endsWith(suffix(instance));
    }

    /** Returns the reason as it was given for the instance. */
    public static String given(String stored, Instance instance) {
        String suffix = suffix(instance);
        return stored.endsWith(suffix) ? stored.substring(0, stored.length() - suffix.length()) : stored;
    }

    private static String suffix(Instance instance) {
        return MARK + instance.serviceName().value() + "]";
    }

    /** @throws InvalidArgument if a reason is too long or has control characters */
    public static void check(String text) {
        if (text.length() > BYTES_MAX || Utf8.length(text) > BYTES_MAX) {
            throw new InvalidArgument("reason", "must be at most " + BYTES_MAX + " bytes of UTF-8");
        }
        if (text.chars().anyMatch(Character::isISOControl)) {
            throw new InvalidArgument("reason", "must not contain control characters");
        }
    }
}
