// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** Starts nodes on copies of the data directories that a release wrote. */
final class ReleasedNodes {

    private ReleasedNodes() {}

    /** Starts the second node of the recorded cluster. If its directory was not recorded, a new node takes its place. */
    static Node startPeer(Path fixture, Path data) throws IOException {
        if (Files.exists(fixture.resolve("peer-data"))) {
            copy(fixture.resolve("peer-data"), data);
            Files.delete(data.resolve("peers")); // another test may be using the recorded port
        }
        return start(data);
    }

    /** Starts the first node of the recorded cluster, with its peers file changed to the port that the peer has now. */
    static Node startBeside(Node peer, Path fixture, Path data) throws IOException {
        copy(fixture.resolve("data"), data);
        Path peers = data.resolve("peers");
        String recorded = manifestEntry(peers);
        String port = ":" + peer.memberAddress().orElseThrow().port();
        Files.writeString(peers, Files.readString(peers).replaceAll(":\\d+", port));
        Path manifest = data.resolve("manifest");
        if (Files.exists(manifest)) {
            Files.writeString(manifest, Files.readString(manifest).replace(recorded, manifestEntry(peers)));
        }
        return start(data);
    }

    private static String manifestEntry(Path file) throws IOException {
        CRC32C checksum = new CRC32C();
        checksum.update(Files.readAllBytes(file));
        return "%016x%08x".formatted(Files.size(file), checksum.getValue());
    }

    /** Starts a new cluster of one node, which knows only the recorded token {@code inbox}. */
    static Node startEmpty(Path fixture, Path data) throws IOException {
        Path access = Files.createDirectories(data.resolve("access"));
        copy(fixture.resolve("data/access/inbox"), access.resolve("inbox"));
        return start(data);
    }

    private static Node start(Path data) {
        return TestNodes.start(
                data,
                Map.of(
                        "node.drain", "0s",
                        "cluster.plain", "true",
                        "health.checks", "false",
                        "compat.consul", "true",
                        "access.mode", "tokens"));
    }

    static String token(Path fixture, String name) throws IOException {
        return Files.readString(fixture.resolve("tokens/" + name + ".token")).strip();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
