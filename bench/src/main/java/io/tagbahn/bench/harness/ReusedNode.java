// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import io.tagbahn.server.node.OptimizingCompiler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Main class of a process that runs one fresh node after another, so that later nodes reuse the JIT-compiled code. */
final class ReusedNode {

    /** Separates settings. Folder names may contain spaces. */
    static final String SEPARATOR = "\t";

    /** Kills the current node without notifying its peers. The process echoes the command. */
    static final String END = "end";

    private ReusedNode() {}

    /**
     * Reads commands: {@link #END}, or tab-separated {@code key=value} settings, which start a node and print its
     * address.
     */
    public static void main(String[] args) throws IOException {
        OptimizingCompiler.lowerPriority(); // as tagbahn serve does
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            @Nullable Node node = null;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (node != null) {
                    node.kill();
                    node = null;
                }
                if (line.equals(END)) {
                    System.out.println(END);
                } else {
                    node = Node.start(NodeConfig.parse(settings(line)));
                    System.out.println(node.advertised());
                }
            }
            if (node != null) {
                node.kill();
            }
        }
    }

    private static Map<String, String> settings(String line) {
        Map<String, String> settings = new HashMap<>();
        for (String each : line.split(SEPARATOR, -1)) {
            int equals = each.indexOf('=');
            settings.put(each.substring(0, equals), each.substring(equals + 1));
        }
        return settings;
    }
}
