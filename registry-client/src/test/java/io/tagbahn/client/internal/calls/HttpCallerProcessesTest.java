// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static io.tagbahn.testsupport.Timeouts.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.client.RegistryClient;
import io.tagbahn.client.TestClients;
import io.tagbahn.client.TestProviders;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import io.tagbahn.testsupport.FreePorts;
import io.tagbahn.testsupport.IssuedCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs callers and providers in processes of their own, and compares what the callers report with what the providers have executed. */
@Tag("extended")
@SuppressWarnings("NullAway.Init") // start() sets the fields
final class HttpCallerProcessesTest {

    private static final long SEED = Long.getLong("charges.seed", 1);
    private static final String PASSWORD = "password";
    private static final List<String> PROVIDERS = List.of("best", "backup");
    private static final Set<String> NOT_EXECUTED =
            Set.of("429", "NotSent", "DeadlineExceeded", "HostRejected", "CallFailed");

    /** Without a warm-up, the first requests load three times as many. */
    private static final int FIRST_CLASSES_MAX = 500;

    @TempDir
    private Path folder;

    private final Random random = new Random(SEED);
    private final List<Process> processes = new ArrayList<>();
    private final List<Integer> ports = List.of(FreePorts.next(), FreePorts.next());
    private Node node;
    private RegistryClient registry;

    private record Child(Process process, Path output) {
        List<String> lines() throws IOException {
            return Files.readAllLines(output);
        }

        List<String> finish() throws IOException {
            process.getOutputStream().close();
            assertThat(process.onExit()).succeedsWithin(PATIENCE.multipliedBy(2));
            assertThat(process.exitValue()).isZero();
            return lines();
        }
    }

    @BeforeEach
    void start() throws Exception {
        IssuedCertificate authority = IssuedCertificate.authority("shop");
        authority.writeKeyStore(folder.resolve("trustStore"), PASSWORD);
        authority.issue("provider", IssuedCertificate.Usage.SERVER).writeKeyStore(folder.resolve("keyStore"), PASSWORD);
        node = TestNodes.start(Map.of("lease.min", "10m", "lease.default", "10m"));
        registry = TestClients.connect(TestNodes.address(node));
        for (int i = 0; i < PROVIDERS.size(); i++) {
            TestProviders.register(registry, PROVIDERS.get(i), String.valueOf(i + 1), ports.get(i));
        }
    }

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        registry.close();
        node.close();
    }

    @Test
    void noPostIsExecutedTwiceOrWithAnotherBodyOrAfterItWasReportedAsUnsent() throws Exception {
        List<String> reports = chargeDuringFaults();
        Map<String, List<String>> executions = Files.readAllLines(folder.resolve("journal")).stream()
                .collect(Collectors.groupingBy(line -> line.split(" ", 2)[0]));

        Map<String, Integer> outcomes = new TreeMap<>();
        List<String> violations = new ArrayList<>();
        for (String report : reports.subList(1, reports.size())) {
            String[] fields = report.split(" ", 3);
            List<String> executed = executions.getOrDefault(fields[0], List.of());
            boolean isOnce = executed.equals(List.of(fields[0] + " " + fields[1]));
            boolean isValid = switch (fields[2]) {
                case "200" -> isOnce;
                case "CallOutcomeUnknown", "cancelled" -> isOnce || executed.isEmpty();
                default -> NOT_EXECUTED.contains(fields[2]) && executed.isEmpty();
            };
            outcomes.merge(fields[2], 1, Integer::sum);
            if (!isValid) {
                violations.add(report + " was executed as " + executed);
            }
        }
        System.out.println("seed " + SEED + ": " + outcomes);
        assertThat(violations).as("seed %d", SEED).isEmpty();
        assertThat(outcomes).containsKeys("200", "CallOutcomeUnknown", "cancelled");
    }

    private List<String> chargeDuringFaults() throws Exception {
        double faultChance = 0.02;
        Child[] providers = {provider(0, faultChance), provider(1, faultChance)};
        Child caller = launch(RandomCharges.class, TestNodes.address(node), SEED);
        for (int round = 1; round <= Integer.getInteger("charges.rounds", 16); round++) {
            int before = caller.lines().size();
            await().until(() -> caller.lines().size() > before + 100);
            if (round % 4 == 0) {
                int victim = random.nextInt(providers.length);
                providers[victim].process().destroyForcibly().waitFor();
                providers[victim] = provider(victim, faultChance);
            } else {
                pause(caller.process(), 400 + random.nextInt(200));
            }
        }
        return caller.finish();
    }

    private static void pause(Process process, int millis) throws Exception {
        String script = "kill -STOP $0 && sleep $1; kill -CONT $0";
        assertThat(new ProcessBuilder("sh", "-c", script, String.valueOf(process.pid()), String.valueOf(millis / 1e3))
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void newJvmLosesNoMoreCallsThanAPlainClientAndSendsNoneToTheBackup() throws IOException {
        provider(0, 0);
        provider(1, 0);
        String timeout = System.getProperty("starts.timeout", PATIENCE.toString());
        String uri = "https://127.0.0.1:" + ports.get(0) + "/";
        List<String> plain = new ArrayList<>();
        List<String> selected = new ArrayList<>();
        List<Integer> loadedClasses = new ArrayList<>();
        for (int i = 0; i < Integer.getInteger("starts.jvms", 1); i++) {
            plain.addAll(launch(FirstCharges.class, timeout, uri).finish());
            List<String> lines = launch(FirstCharges.class, timeout, uri, TestNodes.address(node))
                    .finish();
            System.out.println(lines.get(0));
            selected.addAll(lines);
            loadedClasses.add(Integer.valueOf(lines.get(1 + FirstCharges.REQUESTS)));
        }
        int lost = Collections.frequency(selected, "lost");
        int lostByPlain = Collections.frequency(plain, "lost");
        int atBackup = Collections.frequency(selected, "backup");
        System.out.printf(
                "lost %d against %d, %d at the backup, classes %s%n", lost, lostByPlain, atBackup, loadedClasses);

        assertThat(selected).contains("best");
        assertThat(atBackup).isZero();
        assertThat(lost).isLessThanOrEqualTo(lostByPlain);
        assertThat(loadedClasses).allMatch(count -> count < FIRST_CLASSES_MAX);
        assertThat(Files.readAllLines(folder.resolve("journal")))
                .hasSizeLessThanOrEqualTo(2 * loadedClasses.size() * FirstCharges.REQUESTS);
    }

    @Test
    void blockingCallGetsPastAHostWhoseNameIsNeverResolved() throws Exception {
        // Reading a pipe that nobody writes blocks, as a silent name server does.
        Path hostsFile = folder.resolve("hosts");
        assertThat(new ProcessBuilder("mkfifo", hostsFile.toString()).start().waitFor())
                .isZero();
        provider(1, 0);

        assertThat(launch(NamedHostCharge.class, hostsFile, ports.get(1)).finish())
                .containsExactly("backup");
    }

    @Test
    void hostWhoseNameNoUriAcceptsIsCalledUnlessItIsUnknown() throws Exception {
        Path hostsFile = Files.writeString(folder.resolve("hosts"), "127.0.0.1 shop_acme_1 acme.1st\n");
        provider(0, 0);
        provider(1, 0);

        assertThat(launch(
                                UnusualHostCharges.class,
                                hostsFile,
                                ports.get(0),
                                ports.get(1),
                                "shop_acme_1",
                                "acme.1st",
                                "shop_gone_1")
                        .finish())
                .containsExactly("best best", "best best", "backup backup");
    }

    private Child provider(int index, double faultChance) throws IOException {
        return launch(
                RecordingProvider.class,
                PROVIDERS.get(index),
                ports.get(index),
                folder.resolve("journal"),
                random.nextLong(),
                faultChance);
    }

    /** Starts a process, and waits for its first line. */
    private Child launch(Class<?> main, Object... arguments) throws IOException {
        String store = main == RecordingProvider.class ? "keyStore" : "trustStore";
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-Djavax.net.ssl." + store + "=" + folder.resolve(store),
                "-Djavax.net.ssl." + store + "Password=" + PASSWORD,
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        Path output = folder.resolve(processes.size() + ".out");
        Path errors = folder.resolve(processes.size() + ".err");
        Process process = new ProcessBuilder(command)
                .redirectOutput(output.toFile())
                .redirectError(errors.toFile())
                .start();
        processes.add(process);
        await().until(() -> !process.isAlive() || Files.size(output) > 0);
        assertThat(output).as("%s", Files.readString(errors)).isNotEmptyFile();
        return new Child(process, output);
    }
}
