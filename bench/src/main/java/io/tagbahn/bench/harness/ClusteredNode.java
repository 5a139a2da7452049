// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.harness;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.NodeConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Main class of a node process that reports its heap and counters. Prints {@code ready HOST:PORT}, responds to each
 * command on standard input, and exits when the input closes.
 */
public final class ClusteredNode {

    /** Requests the heap in use after a garbage collection, in bytes. */
    public static final String HEAP = "heap";

    /** Requests all counters, as space-separated {@code name=count} pairs. */
    public static final String COUNTERS = "counters";

    /** Requests the loopback HTTP port; 0 if HTTP is off. */
    public static final String HTTP = "http";

    private ClusteredNode() {}

    /** @param args the data directory, and settings as {@code key=value} */
    public static void main(String[] args) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of("node.listen", "127.0.0.1:0", "node.data-dir", args[0]));
        for (int i = 1; i < args.length; i++) {
            int equals = args[i].indexOf('=');
            settings.put(args[i].substring(0, equals), args[i].substring(equals + 1));
        }
        try (Node node = Node.start(NodeConfig.parse(settings));
                BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            System.out.println("ready " + node.advertised());
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                System.out.println(respond(line, node));
            }
        }
    }

    private static String respond(String command, Node node) {
        return switch (command) {
            case COUNTERS -> counters(node);
            case HTTP ->
                Integer.toString(
                        node.httpAddress().map(InetSocketAddress::getPort).orElse(0));
            default -> heapBytes();
        };
    }

    private static String counters(Node node) {
        return node.counters().join().entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
    }

    private static String heapBytes() {
        System.gc();
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        return Long.toString(memory.getHeapMemoryUsage().getUsed());
    }
}
