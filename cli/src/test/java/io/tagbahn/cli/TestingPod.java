// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The user and the volumes of a Kubernetes pod. Without root, processes and files keep the current user. */
final class TestingPod {

    private final Path folder;
    private final int user;
    private final int group;
    private final boolean root;
    private final List<String> classPath = new ArrayList<>();

    /** @param folder a directory that the current user has created */
    TestingPod(Path folder, int user, int group) throws IOException {
        this.folder = folder;
        this.user = user;
        this.group = group;
        this.root = Files.getAttribute(folder, "unix:uid").equals(0);
    }

    boolean isSimulated() {
        return !root;
    }

    /** Does what {@code fsGroup} does to an empty volume. */
    void mountVolume(Path directory) throws IOException {
        share(directory, "2775");
    }

    void mountSecret(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                share(file, Files.isDirectory(file) ? "755" : "440");
            }
        }
    }

    private void share(Path file, String octalMode) throws IOException {
        if (root) {
            Files.setAttribute(file, "unix:gid", group);
        }
        Files.setAttribute(file, "unix:mode", Integer.parseInt(octalMode, 8));
    }

    /** Starts the {@code tagbahn} command. */
    TestingProcess start(List<String> arguments) throws IOException {
        List<String> line = new ArrayList<>();
        if (root) {
            line.addAll(List.of("setpriv", "--reuid=" + user, "--regid=" + group, "--clear-groups", "--no-new-privs"));
        }
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-cp", classPath(), Main.class.getName()));
        line.addAll(arguments);
        return TestingProcess.start(
                folder, Path.of(line.get(0)), Map.of(), line.stream().skip(1).toArray(String[]::new));
    }

    /** Root's build directory and Maven repository may be private, so the pod's user gets a copy. */
    private String classPath() throws IOException {
        String own = System.getProperty("java.class.path");
        if (!root) {
            return own;
        }
        if (classPath.isEmpty()) {
            share(folder, "755");
            for (String entry : own.split(File.pathSeparator, -1)) {
                if (!entry.isEmpty() && !entry.endsWith("test-classes") && Files.exists(Path.of(entry))) {
                    Path copy = folder.resolve("lib-" + classPath.size());
                    copyTree(Path.of(entry), copy);
                    mountSecret(copy);
                    classPath.add(copy.toString());
                }
            }
        }
        return String.join(File.pathSeparator, classPath);
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
