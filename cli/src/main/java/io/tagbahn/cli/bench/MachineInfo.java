// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.bench;

import com.google.gson.JsonObject;
import io.tagbahn.text.Plural;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Describes the machine on which a benchmark ran. */
final class MachineInfo {

    private MachineInfo() {}

    static String summary() {
        JsonObject machine = here();
        return Plural.of(machine.get("processors").getAsInt(), "processor")
                + processorModel().map(model -> " (" + model + ")").orElse("") + ", "
                + machine.get("system").getAsString() + ", "
                + machine.get("java").getAsString();
    }

    static JsonObject here() {
        OperatingSystemMXBean system = ManagementFactory.getOperatingSystemMXBean();
        JsonObject machine = new JsonObject();
        machine.addProperty("processors", system.getAvailableProcessors());
        processorModel().ifPresent(model -> machine.addProperty("processorModel", model));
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

    /** Only Linux names the model in a file. */
    private static Optional<String> processorModel() {
        try {
            return Files.readAllLines(Path.of("/proc/cpuinfo")).stream()
                    .filter(line -> line.startsWith("model name"))
                    .map(line -> line.substring(line.indexOf(':') + 1).strip())
                    .findFirst();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
