// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.store.Utf8;
import java.util.List;

/** The {@code callers.*} settings: how the record of callers is interpreted. */
public final class CallerSettings {

    private static final int MONITORS_MAX = 256;

    public static final Setting<List<String>> MONITORS = Setting.list(
            "callers.monitors",
            "",
            MONITORS_MAX,
            CallerSettings::checkName,
            "Up to 256 callers, as `tagbahn callers` names them, that block no change and raise no alert."
                    + " Add Prometheus if it uses Consul's API. Same on all nodes.");

    static final List<Setting<?>> ALL = List.of(MONITORS);

    private CallerSettings() {}

    private static String checkName(String name) {
        if (Utf8.length(name) > CallContext.CALLER_BYTES_MAX) {
            throw Setting.invalidValue("a name must have at most " + CallContext.CALLER_BYTES_MAX + " bytes");
        }
        return name;
    }
}
