// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A host name with several addresses. The client runs in a JVM that has its own hosts file. */
@Tag("slow")
class HostNameIT {

    @TempDir
    private Path folder;

    /** Prints the id of the node that responds. */
    public static void main(String[] arguments) {
        RegistryClientConfig config = TestClients.patient(arguments[0]);
        try (RegistryClient client =
                RegistryClient.connect(config.withCall(config.call().withAttemptsMax(1)))) {
            System.out.println("served by " + client.status().id());
        }
    }

    @Test
    void newClientConnectsToTheSecondAddressIfTheFirstNodeHasStopped() throws Exception {
        try (Node node = TestNodes.start(folder)) {
            int port = node.address().getPort();
            new ServerSocket(port, 1, InetAddress.getByName("127.0.0.2")).close();
            Path hosts =
                    Files.writeString(folder.resolve("hosts"), "127.0.0.2 registry.test\n127.0.0.1 registry.test\n");
            Path output = folder.resolve("output");
            Process client = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-Djdk.net.hosts.file=" + hosts,
                            "-cp",
                            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                            HostNameIT.class.getName(),
                            "registry.test:" + port)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(client.waitFor(60, TimeUnit.SECONDS)).isTrue();
                assertThat(output).content().contains("served by " + node.id());
            } finally {
                client.destroyForcibly();
            }
        }
    }
}
