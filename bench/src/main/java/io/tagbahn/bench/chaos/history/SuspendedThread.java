// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.chaos.history;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import io.tagbahn.bench.process.RunFailure;
import io.tagbahn.model.HostPort;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** One thread of a node that a debugger has suspended, until this is closed. Needs the JDK's module {@code jdk.jdi}. */
final class SuspendedThread implements AutoCloseable {

    private static final Duration ATTACH_MAX = Duration.ofSeconds(30);

    private final VirtualMachine node;

    /**
     * @param debugger the address at which the node's debugging agent listens
     * @param prefix the start of the thread's name
     */
    SuspendedThread(HostPort debugger, String prefix) {
        AttachingConnector connector = Bootstrap.virtualMachineManager().attachingConnectors().stream()
                .filter(each -> each.transport().name().equals("dt_socket"))
                .findFirst()
                .orElseThrow(() -> new RunFailure("this JDK cannot attach a debugger through a socket"));
        Map<String, Connector.Argument> arguments = connector.defaultArguments();
        Map.of("hostname", debugger.host(), "port", debugger.port(), "timeout", ATTACH_MAX.toMillis())
                .forEach((name, value) ->
                        Objects.requireNonNull(arguments.get(name)).setValue(value.toString()));
        try {
            node = connector.attach(arguments);
        } catch (IOException | IllegalConnectorArgumentsException e) {
            throw new RunFailure("cannot attach a debugger to " + debugger + ": " + e.getMessage(), e);
        }
        Optional<ThreadReference> thread = node.allThreads().stream()
                .filter(each -> each.name().startsWith(prefix))
                .findFirst();
        if (thread.isEmpty()) {
            node.dispose();
            throw new RunFailure("the node at " + debugger + " has no thread " + prefix);
        }
        thread.get().suspend();
    }

    @Override
    public void close() {
        node.dispose();
    }
}
