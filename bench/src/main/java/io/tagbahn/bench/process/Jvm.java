// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Starts JVMs with this class path. */
public final class Jvm {

    /** The launcher's JVM flags. A baseline must run with the same flags as the node it is compared with. */
    public static final List<String> NODE_FLAGS = nodeFlags();

    private static final Pattern COLLECTOR = Pattern.compile("-XX:[+-]Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC");

    private Jvm() {}

    private static List<String> nodeFlags() {
        List<String> arguments = new ArrayList<>(List.of(
                "-Xlog:disable",
                "-Xlog:all=warning:stderr",
                "-XX:+UseG1GC",
                "-XX:MaxGCPauseMillis=50",
                "-XX:MinHeapFreeRatio=20",
                "-XX:MaxHeapFreeRatio=25",
                "-XX:+UnlockExperimentalVMOptions",
                "-XX:G1ExpandByPercentOfAvailable=0",
                "-XX:G1HeapRegionSize=1m",
                "-XX:-G1UseAdaptiveIHOP",
                Runtime.version().feature() >= 27 ? "-XX:G1IHOP=90" : "-XX:InitiatingHeapOccupancyPercent=90",
                "-XX:G1ReservePercent=2",
                "-XX:MarkStackSize=128k",
                "-XX:MaxTenuringThreshold=1",
                "-Xms128m",
                "-XX:NewSize=16m",
                "-XX:MaxNewSize=40m",
                "-XX:FreqInlineSize=100",
                "-XX:InlineSmallCode=1000",
                "-XX:MaxInlineLevel=9",
                "-XX:Tier0InvokeNotifyFreqLog=5",
                "-XX:Tier3InvocationThreshold=60",
                "-XX:Tier3MinInvocationThreshold=30",
                "-XX:Tier3CompileThreshold=600",
                "-Dio.netty.leakDetection.level=disabled",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-PrintWarnings",
                "-XX:ThreadPriorityPolicy=1",
                "-XX:CompilerThreadPriority=0",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        if (Files.isDirectory(Path.of("/sys/kernel/mm/transparent_hugepage"))) {
            arguments.add("-XX:+UseTransparentHugePages");
        }
        return List.copyOf(arguments);
    }

    /**
     * Starts a JVM that is controlled by lines on its standard input and output. Its main class should return when the
     * input closes, which also happens when this process dies.
     */
    public static ChildProcess start(List<String> jvmArguments, Class<?> main, List<String> arguments)
            throws IOException {
        return start(jvmArguments, main, arguments, ProcessBuilder.Redirect.INHERIT);
    }

    /** @param log receives the child's standard error */
    public static ChildProcess start(
            List<String> jvmArguments, Class<?> main, List<String> arguments, ProcessBuilder.Redirect log)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command(jvmArguments, main, arguments)).redirectError(log);
        builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2"); // as the launcher does
        builder.environment().putIfAbsent("MALLOC_MMAP_THRESHOLD_", "1048576");
        return new ChildProcess(main.getSimpleName(), builder);
    }

    static List<String> command(List<String> jvmArguments, Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(notSetIn(System.getenv(), jvmArguments));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(arguments);
        return command;
    }

    /** Returns the defaults without those that the user sets in the environment. Two collectors would stop the JVM. */
    static List<String> notSetIn(Map<String, String> environment, List<String> defaults) {
        String user = Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
                .map(variable -> environment.getOrDefault(variable, ""))
                .collect(Collectors.joining(" "));
        boolean collectorChosen = COLLECTOR.matcher(user).find();
        return defaults.stream()
                .filter(option -> !(collectorChosen && COLLECTOR.matcher(option).matches()))
                .filter(option -> !(option.matches("-XX:\\w+=.*") && user.contains(option.split("=", 2)[0] + "=")))
                .toList();
    }
}
