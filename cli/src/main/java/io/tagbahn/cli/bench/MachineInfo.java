// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import com.google.gson.JsonObject;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;

/** Describes the machine on which a benchmark ran. */
final class MachineInfo {

    private MachineInfo() {}

    static String summary() {
        JsonObject machine = here();
        return machine.get("processors").getAsInt() + " processors, "
                + machine.get("system").getAsString() + ", "
                + machine.get("java").getAsString();
    }

    static JsonObject here() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        JsonObject machine = new JsonObject();
        machine.addProperty("processors", system.getAvailableProcessors());
        machine.addProperty("system", system.getName() + " " + system.getVersion() + " " + system.getArch());
        machine.addProperty("java", System.getProperty("java.vm.name") + " " + System.getProperty("java.version"));
        if (system instanceof com.sun.management.OperatingSystemMXBean more) {
            machine.addProperty("memoryBytes", more.getTotalMemorySize());
        }
        // Negative if the platform does not report it.
        double load = system.getSystemLoadAverage();
        if (load >= 0) {
            machine.addProperty("loadAverage", load);
        }
        return machine;
    }
}
