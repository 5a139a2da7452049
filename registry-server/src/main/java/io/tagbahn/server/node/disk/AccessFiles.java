// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.disk;

import io.tagbahn.concurrent.Threads;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.access.TokenLine;
import io.tagbahn.server.access.cluster.TokenStore;
import io.tagbahn.server.security.ReloadingTls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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

    private static final Logger log = LoggerFactory.getLogger(AccessFiles.class);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final String HEADER = "tagbahn tokens 1";

    private final Path file;
    private final Optional<ReloadingTls> tls;
    private final TokenInbox inbox;
    private final ScheduledThreadPoolExecutor executor;

    private List<Token> latest = List.of();
    private @Nullable CompletableFuture<Void> next;

    public AccessFiles(Path dataDirectory, Optional<ReloadingTls> tls) {
        Path folder = dataDirectory.resolve(TokenInbox.FOLDER);
        this.file = folder.resolve("tokens");
        this.tls = tls;
        this.inbox = TokenInbox.of(dataDirectory);
        this.executor = new ScheduledThreadPoolExecutor(1, Threads.daemon("access-keeper"));
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        try {
            TokenInbox.makePrivate(folder, Files.getOwner(dataDirectory));
        } catch (IOException e) {
            throw new UncheckedIOException(folder + ": " + e.getMessage(), e);
        }
    }

    /** Starts polling the inbox and the certificates. */
    @SuppressWarnings("FutureReturnValueIgnored")
    public // the task ends with its executor
    void start(TokenInbox.Importer importer) {
        executor.scheduleWithFixedDelay(() -> poll(importer), 0, POLL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void poll(TokenInbox.Importer importer) {
        try {
            inbox.drain(importer);
            tls.ifPresent(ReloadingTls::refresh);
        } catch (RuntimeException e) {
            log.error("failed to poll the token inbox and the TLS certificates", e);
        }
    }

    /** @throws UncheckedIOException if the file exists but is unreadable; a revocation must never be lost silently */
    @Override
    public List<Token> load() {
        try {
            return Files.exists(file) ? parse(Files.readAllLines(file, StandardCharsets.UTF_8)) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(file + ": " + e.getMessage(), e);
        }
    }

    private static List<Token> parse(List<String> lines) throws IOException {
        int last = lines.size() - 1;
        if (last < 1 || !lines.get(0).equals(HEADER) || !lines.get(last).equals(end(last - 1))) {
            throw new IOException("the token file is truncated or corrupt; move it away to start without its tokens");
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
    public synchronized CompletionStage<Void> save(List<Token> tokens) {
        latest = tokens;
        CompletableFuture<Void> waiting = next;
        if (waiting == null) {
            waiting = new CompletableFuture<>();
            next = waiting;
            try {
                executor.execute(this::write);
            } catch (RejectedExecutionException e) {
                next = null;
                waiting.completeExceptionally(
                        new RegistryFault("the node is shutting down; the token was not persisted"));
            }
        }
        return waiting;
    }

    private void write() {
        List<Token> tokens;
        CompletableFuture<Void> written;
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
        try {
            DataDirectory.replace(file, text.toString());
            written.complete(null);
        } catch (IOException e) {
            log.error("cannot write {}; token changes are in effect but will be lost at restart", file, e);
            written.completeExceptionally(new RegistryFault("the change is in effect but could not be persisted", e));
        }
    }

    /** Waits up to two seconds for a pending write. */
    @Override
    public void close() {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(2, TimeUnit.SECONDS)) {
                log.error("token changes may be lost: timed out writing {}", file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
