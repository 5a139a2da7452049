// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.ledger.NewerLedger;
import io.tagbahn.model.HostPort;
import io.tagbahn.model.Instance;
import io.tagbahn.model.ServiceName;
import io.tagbahn.testsupport.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.apache.thrift.transport.TTransportException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Starts servers and callers for a test, and closes them after it. All servers of a test share one journal. */
@Tag("extended")
abstract class Ledgers {

    static final CallerConfig PATIENT = CallerConfig.defaults().withTimeout(Timeouts.PATIENCE);

    enum Language {
        JAVA,
        PYTHON
    }

    record ServerProcess(Process process, int port) {
        void kill() {
            process.destroyForcibly().onExit().join();
        }
    }

    @TempDir
    Path folder;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void closeAll() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    <T extends AutoCloseable> T closing(T resource) {
        opened.push(resource);
        return resource;
    }

    Path journal() {
        return folder.resolve("journal");
    }

    /** Returns the id of each execution. */
    List<String> executed() throws IOException {
        return Files.exists(journal()) ? Files.readAllLines(journal()) : List.of();
    }

    LedgerServer server(String name) throws IOException, TTransportException {
        return closing(new LedgerServer(name, journal()));
    }

    ServerProcess process(Language language, String name, int port) throws IOException {
        return process(language, name, port, "TThreadedServer", "plain");
    }

    ServerProcess process(Language language, String name, int port, String... options) throws IOException {
        List<String> command = new ArrayList<>(
                language == Language.PYTHON
                        ? List.of("/usr/bin/python3", "-B", "src/test/python/ledger_server.py")
                        : List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-classpath",
                                System.getProperty("java.class.path"),
                                LedgerServer.class.getName()));
        command.addAll(List.of(name, String.valueOf(port), journal().toString()));
        command.addAll(List.of(options));
        Path log = Files.createTempFile(folder, name, ".log");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(log.toFile());
        builder.environment().put("PYTHONPATH", "target/generated-sources/test-stubs");
        Process process = builder.start();
        opened.push(new ServerProcess(process, 0)::kill);
        String line = process.inputReader(UTF_8).readLine();
        if (line == null) {
            throw new IllegalStateException(name + " did not start:\n" + Files.readString(log));
        }
        return new ServerProcess(process, Integer.parseInt(line));
    }

    static Instance instance(String address) {
        return Instance.of(new ServiceName("ledger"), HostPort.parse(address));
    }

    static Caller caller(CallerConfig config, int... ports) {
        List<Instance> hosts = Arrays.stream(ports)
                .mapToObj(port -> instance("127.0.0.1:" + port))
                .toList();
        return Caller.of(hosts, CallTarget.named("ledger"), config);
    }

    ThriftCaller<NewerLedger.Client> ledger(Caller caller) {
        return closing(ThriftCaller.of(caller, NewerLedger.Client::new));
    }

    ThriftCaller<NewerLedger.Client> ledger(int... ports) {
        return ledger(caller(PATIENT, ports));
    }
}
