// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.console;

import io.tagbahn.text.Causes;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives and sends POSIX signals by name, such as {@code TERM}. */
public final class ProcessSignals {

    private static final Logger log = LoggerFactory.getLogger(ProcessSignals.class);

    private ProcessSignals() {}

    /**
     * Replaces the JVM's handling of a signal. Java's only API for this is {@code sun.misc.Signal}, which JEP 260 keeps
     * available; reflection avoids a compiler warning that cannot be suppressed.
     */
    public static void handle(String name, Runnable handler) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            InvocationHandler calls = (proxy, method, arguments) -> {
                if (method.getDeclaringClass() == Object.class) {
                    return method.invoke(handler, arguments);
                }
                handler.run();
                return null;
            };
            signal.getMethod("handle", signal, handlerType)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            Proxy.newProxyInstance(
                                    ProcessSignals.class.getClassLoader(), new Class<?>[] {handlerType}, calls));
        } catch (ReflectiveOperationException e) {
            log.warn("cannot handle SIG{} on this JVM: {}", name, Causes.describe(e));
        }
    }

    /** Returns true if this process has a controlling terminal. It loses it when the terminal is closed. */
    static boolean hasTerminal() {
        try {
            Files.newInputStream(Path.of("/dev/tty")).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Sends a signal to a process, unless it has exited. */
    public static void send(String name, Process process) {
        if (name.equals("TERM")) {
            process.destroy();
        } else if (process.isAlive()) {
            try {
                new ProcessBuilder("/bin/sh", "-c", "kill -s " + name + " " + process.pid())
                        .start()
                        .onExit()
                        .join();
            } catch (IOException e) {
                log.error("cannot send SIG{} to process {}: {}", name, process.pid(), Causes.describe(e));
            }
        }
    }
}
