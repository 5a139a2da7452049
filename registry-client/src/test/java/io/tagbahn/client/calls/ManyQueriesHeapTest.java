// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.SemanticCopy;
import io.tagbahn.client.TestClients;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.RegisterMode;
import io.tagbahn.model.RegisterRequest;
import io.tagbahn.model.ServiceName;
import io.tagbahn.semantics.Description;
import io.tagbahn.semantics.Reasoning;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.server.node.RegistryCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A caller in a process of its own has more queries than its heap has room for their stored rows. */
@org.junit.jupiter.api.Tag("extended")
@Timeout(600)
final class ManyQueriesHeapTest {

    private static final String PREFIX = "PREFIX : <https://shop.example/ns#>\n";
    private static final int PROVIDERS = 10_000;

    /** The short form of the CI run uses fewer. */
    private static final int QUERIES = Integer.getInteger("caller.queries", 100);

    private static final int CALLS = 6;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void callerIn256MibAnswersManyQueriesAmong10000Providers(@TempDir Path folder) throws IOException {
        try (RegistryCluster cluster = RegistryCluster.start(folder, 1);
                RegistryClient registry = TestClients.connect(cluster.addresses())) {
            IntStream.rangeClosed(1, PROVIDERS).parallel().forEach(port -> register(registry, port));
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-Xmx256m",
                            "-Dcaller.queries=" + QUERIES,
                            "-XX:+ExitOnOutOfMemoryError",
                            // Otherwise the collector would hide rows that exceed their limit.
                            "-XX:SoftRefLRUPolicyMSPerMB=1000000",
                            "-cp",
                            System.getProperty("java.class.path"),
                            Checkout.class.getName(),
                            cluster.addresses())
                    .redirectError(folder.resolve("checkout.log").toFile())
                    .start();
            try {
                List<String> output = process.inputReader(UTF_8).lines().toList();
                assertThat(process.onExit().join().exitValue())
                        .as("%s%n%s", output, Files.readString(folder.resolve("checkout.log")))
                        .isZero();
                System.out.println("MiB of live heap after one query and after all: " + output);
                assertThat(Integer.parseInt(output.get(1))).isLessThan(256 * 3 / 4);
            } finally {
                process.destroyForcibly();
            }
        }
    }

    /** Each provider has a fee and a limit of its own, so the cheapest for an amount is the one with that port. */
    private static void register(RegistryClient registry, int port) {
        String turtle = PREFIX + ":p%1$d a :payment ; :fee %1$d.5 ; :upTo %1$d .".formatted(port);
        registry.advertise(new RegisterRequest(
                Instance.of(new ServiceName("pay"), HostPort.parse("127.0.0.1:" + port)),
                Description.read("provider.ttl", turtle.getBytes(UTF_8)).tags(),
                Optional.of(Duration.ofHours(1)),
                RegisterMode.REPLACE,
                OptionalLong.empty()));
    }

    /** Fails at the first call that is lost or goes to the wrong provider. */
    static final class Checkout {

        private Checkout() {}

        public static void main(String[] args) {
            try (RegistryClient registry = TestClients.connect(args[0]);
                    SemanticCopy copy =
                            SemanticCopy.of(registry, Reasoning.rdfs().withTags())) {
                List<Caller> callers = new ArrayList<>();
                for (int i = 0; i < QUERIES; i++) {
                    SparqlSelector query = SparqlSelector.parse(PREFIX
                            + "SELECT ?provider { ?provider a :payment ; :fee ?fee ; :upTo ?max FILTER (?amount <= ?max) }"
                            + " ORDER BY ?fee LIMIT 1 # " + i);
                    callers.add(Caller.of(copy, query));
                    for (int call = 1; call <= CALLS; call++) {
                        int port = callers.get(i)
                                .call(
                                        query.with("amount", call),
                                        TIMEOUT,
                                        Idempotency.IDEMPOTENT,
                                        host -> host.instance().port());
                        assertThat(port).isEqualTo(call);
                    }
                    if (i == 0 || i == QUERIES - 1) {
                        System.gc();
                        Runtime runtime = Runtime.getRuntime();
                        System.out.println((runtime.totalMemory() - runtime.freeMemory()) >> 20);
                    }
                }
                callers.forEach(Caller::close);
            }
        }
    }
}
