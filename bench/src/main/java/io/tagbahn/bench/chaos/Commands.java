// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Runs the system's programs. */
final class Commands {

    private Commands() {}

    static void run(String... line) {
        run("", List.of(line));
    }

    /** Runs a program to its end, and fails the scenario with its output unless it exits with 0. */
    static void run(String input, List<String> line) {
        try {
            Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new ScenarioFailure(String.join(" ", line) + ": " + output.strip());
            }
        } catch (IOException e) {
            throw new ScenarioFailure(String.join(" ", line) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw Waiting.interrupted();
        }
    }

    static boolean isInstalled(String program) {
        try {
            run(program, "-V");
            return true;
        } catch (ScenarioFailure e) {
            return false;
        }
    }
}
