// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.access.cluster.TokenStore;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the file I/O of access control on its own threads: persists tokens, and imports them from the {@link TokenInbox}.
 * The token file has one token per line and is replaced atomically.
 */
public final class AccessFiles implements TokenStore, AutoCloseable {

    static final String NAME = TokenInbox.FOLDER + "/tokens";

    private static final Logger log = LoggerFactory.getLogger(AccessFiles.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final String HEADER = "tagbahn tokens 1";

    private final StoredFile file;
    private final BatchedWriter writer;
    private final TokenInbox inbox;
    private final ScheduledThreadPoolExecutor executor;

    private volatile List<Token> latest = List.of();

    public AccessFiles(DataDirectory directory) {
        Path folder = directory.file(TokenInbox.FOLDER);
        this.file = directory.stored(NAME, DiskWriter.Content.TOKENS);
        this.writer = new BatchedWriter(directory.writer(), DiskWriter.Content.TOKENS, file.path(), this::write);
        this.inbox = TokenInbox.of(directory.file(""));
        this.executor = new ScheduledThreadPoolExecutor(1, Threads.daemon("access-keeper"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        try {
            TokenInbox.createPrivateDirectory(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + folder + ": " + Causes.reason(e), e);
        }
    }

    /** Starts polling the inbox. Tokens that are already in the inbox are valid on return. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task ends with its executor
    public void start(TokenInbox.Importer importer) {
        poll(importer);
        executor.scheduleWithFixedDelay(() -> poll(importer), POLL.toMillis(), POLL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void poll(TokenInbox.Importer importer) {
        try {
            // A file in the inbox may go only once its tokens are on disk.
            inbox.drain(tokens -> importer.take(tokens)
                    && writer.request().toCompletableFuture().join());
        } catch (RuntimeException e) {
            log.error("failed to poll the token inbox", e);
        }
    }

    /** @throws UncheckedIOException if the file exists but is unreadable; a revocation must never be lost silently */
    @Override
    public List<Token> load() {
        latest = CountedLines.load(file, "token", Map.of(HEADER, TokenLine::read));
        return latest;
    }

    @Override
    public CompletionStage<Boolean> save(List<Token> tokens) {
        latest = tokens;
        return writer.request();
    }

    private void write() throws IOException {
        file.replace(
                CountedLines.format(HEADER, latest.stream().map(TokenLine::of).toList()));
    }

    /** A poll that is still running keeps its files in the inbox for the next start. */
    @Override
    public void close() {
        executor.shutdown();
        writer.close();
    }
}
