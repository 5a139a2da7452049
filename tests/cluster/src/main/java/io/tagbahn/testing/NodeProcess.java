// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.testing;

import static org.awaitility.Awaitility.await;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs a node until SIGTERM, then shuts it down gracefully. */
final class NodeProcess {

    private NodeProcess() {}

    /** @param arguments the data directory, and then settings as {@code key=value} */
    public static void main(String[] arguments) throws InterruptedException {
        Map<String, String> settings = Stream.of(arguments)
                .skip(1)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        Node node = TestNodes.startWithDefaults(Path.of(arguments[0]), settings);
        Runtime.getRuntime().addShutdownHook(new Thread(node::close, "end"));
        await().forever().until(() -> node.status().ready());
        ChildProcess.ready();
        new CountDownLatch(1).await();
    }
}
