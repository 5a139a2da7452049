// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.access.cluster.TokenStore;
import io.tagbahn.server.security.ReloadingTls;
import io.tagbahn.text.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does the file I/O of access control on a dedicated thread: persists tokens, imports them from the {@link TokenInbox},
 * and reloads TLS certificates. The token file has one token per line and is replaced atomically.
 */
public final class AccessFiles implements TokenStore, AutoCloseable {

    static final String NAME = TokenInbox.FOLDER + "/tokens";

    private static final Logger log = LoggerFactory.getLogger(AccessFiles.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final String HEADER = "tagbahn tokens 1";

    private final StoredFile file;
    private final DiskWriter writer;
    private final Optional<ReloadingTls> tls;
    private final TokenInbox inbox;
    private final ScheduledThreadPoolExecutor executor;

    private List<Token> latest = List.of();
    private @Nullable CompletableFuture<Boolean> next;

    public AccessFiles(DataDirectory directory, Optional<ReloadingTls> tls) {
        this.writer = directory.writer();
        Path folder = directory.file(TokenInbox.FOLDER);
        this.file = directory.stored(NAME, DiskWriter.Content.TOKENS);
        this.tls = tls;
        this.inbox = TokenInbox.of(directory.file(""));
        this.executor = new ScheduledThreadPoolExecutor(1, Threads.daemon("access-keeper"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        try {
            TokenInbox.createPrivateDirectory(folder);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create " + folder + ": " + Causes.reason(e), e);
        }
    }

    /** Starts polling the inbox and the certificates. */
    @SuppressWarnings("FutureReturnValueIgnored") // the task ends with its executor
    public void start(TokenInbox.Importer importer) {
        executor.scheduleWithFixedDelay(() -> poll(importer), 0, POLL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void poll(TokenInbox.Importer importer) {
        try {
            inbox.drain(tokens -> importer.take(tokens) && flush());
            tls.ifPresent(ReloadingTls::refresh);
        } catch (RuntimeException e) {
            log.error("failed to poll the token inbox and the TLS certificates", e);
        }
    }

    /** @throws UncheckedIOException if the file exists but is unreadable; a revocation must never be lost silently */
    @Override
    public List<Token> load() {
        try {
            Optional<List<String>> lines = file.loadLines();
            return lines.isPresent() ? parse(lines.get()) : List.of();
        } catch (IOException e) {
            file.disown();
            throw new UncheckedIOException(
                    file.path() + ": " + Causes.reason(e) + "; move the file away to start without its tokens", e);
        }
    }

    private static List<Token> parse(List<String> lines) throws IOException {
        int last = lines.size() - 1;
        if (last < 1 || !lines.get(0).equals(HEADER) || !lines.get(last).equals(end(last - 1))) {
            throw new IOException("the token file is truncated or corrupt");
        }
        List<Token> tokens = new ArrayList<>();
        for (String line : lines.subList(1, last)) {
            try {
                tokens.add(TokenLine.read(line));
            } catch (InvalidArgument e) {
                throw new IOException(e.reason(), e);
            }
        }
        return tokens;
    }

    private static String end(int count) {
        return "end " + count;
    }

    @Override
    public synchronized CompletionStage<Boolean> save(List<Token> tokens) {
        latest = tokens;
        CompletableFuture<Boolean> waiting = next;
        if (waiting == null) {
            waiting = new CompletableFuture<>();
            next = waiting;
            try {
                executor.execute(this::write);
            } catch (RejectedExecutionException e) {
                next = null;
                waiting.complete(false); // the node is shutting down
            }
        }
        return waiting;
    }

    /** Writes the tokens now. Returns true if they are on disk, so that their files in the inbox can go. */
    private boolean flush() {
        write();
        return writer.unsaved(DiskWriter.Content.TOKENS) == 0;
    }

    private void write() {
        List<Token> tokens;
        CompletableFuture<Boolean> written;
        synchronized (this) {
            tokens = latest;
            written = next;
            next = null;
        }
        if (written == null) {
            return;
        }
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        tokens.forEach(token -> text.append(TokenLine.of(token)).append('\n'));
        text.append(end(tokens.size())).append('\n');
        written.complete(
                writer.writeOrRetry(DiskWriter.Content.TOKENS, file.path(), () -> file.replace(text.toString())));
    }

    /** Waits up to two seconds for a pending write. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(2, TimeUnit.SECONDS)) {
                log.error("token changes may be lost: timed out writing {}", file.path());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
