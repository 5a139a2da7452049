// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.server.cluster.ownership.VoterStore;
import io.tagbahn.server.node.config.NodeSettings;
import io.tagbahn.server.protocol.VoterSet;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the voters as one line: the version, the members separated by commas, and the tie-breaker if there is one. Writes
 * run in order on a thread of their own.
 */
public final class VoterFile implements VoterStore, AutoCloseable {
    static final String NAME = "voters";

    private static final Pattern LINE = Pattern.compile("([1-9][0-9]{0,17}) (\\S+)(?: (\\S+))?\n");

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private static final Logger log = LoggerFactory.getLogger(VoterFile.class);

    private final StoredFile file;
    private final DiskWriter disk;
    private final VoterSet loaded;
    private final int formerPeers;
    private final ExecutorService writer = Executors.newSingleThreadExecutor(Threads.daemon("voter-file"));

    /**
     * Reads the file. Call before the node joins its cluster.
     *
     * @throws UncheckedIOException if it is damaged, because the node could then mistake itself for a majority
     */
    public VoterFile(DataDirectory directory) {
        this.file = directory.stored(NAME, DiskWriter.Content.MEMBERS);
        this.disk = directory.writer();
        try {
            // An operator moves a node to another cluster by deleting these two files. Its voters stay behind.
            if (Files.notExists(directory.file(MemberFiles.CLUSTER_ID))
                    && Files.notExists(directory.file(MemberFiles.PEERS))) {
                file.disown();
                Files.deleteIfExists(file.path());
            }
            Optional<byte[]> content = file.read();
            this.loaded = content.isEmpty() ? VoterSet.UNKNOWN : parse(content.get());
            content.ifPresent(file::adopt);
            this.formerPeers = MemberFiles.countPeers(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(file.path() + ": " + Causes.reason(e), e);
        }
    }

    private static VoterSet parse(byte[] content) throws IOException {
        Matcher line = LINE.matcher(new String(content, StandardCharsets.US_ASCII));
        if (line.matches()) {
            VoterSet voters = new VoterSet(
                    Long.parseLong(line.group(1)),
                    List.of(line.group(2).split(",", -1)),
                    Optional.ofNullable(line.group(3)));
            if (voters.voters().stream().allMatch(NodeSettings::isNodeId)) {
                return voters;
            }
        }
        throw new IOException(
                "the list of voters is damaged; move the file away, and the node learns it from the other nodes");
    }

    @Override
    public VoterSet load() {
        return loaded;
    }

    @Override
    public int formerPeers() {
        return formerPeers;
    }

    @Override
    public CompletionStage<Void> save(VoterSet voters) {
        String line = voters.version() + " " + String.join(",", voters.members())
                + voters.tieBreaker().map(node -> " " + node).orElse("") + "\n";
        try {
            return CompletableFuture.runAsync(
                    () -> disk.writeOrRetry(DiskWriter.Content.MEMBERS, file.path(), () -> file.replace(line)), writer);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Waits for the queued writes. */
    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.error("timed out writing {}", file.path());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
