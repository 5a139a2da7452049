// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client;

import io.tagbahn.annotation.Internal;
import io.tagbahn.model.CallContext;
import io.tagbahn.model.Criticality;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.RegistryFault;
import io.tagbahn.model.Secrets;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Causes;
import io.tagbahn.text.TextFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies the access token that a client sends. It is consulted for every call, so tokens can be rotated at runtime.
 */
public final class TokenSource {

    private static final String ABSENT = "none";
    private static final String FIXED = "fixed";

    /** Sends no token. */
    public static final TokenSource NONE = new TokenSource(ABSENT, Optional::empty);

    private static final Logger log = LoggerFactory.getLogger(TokenSource.class);

    private static final int FILE_BYTES_MAX = 64 * 1024;

    private final String described;
    private final Supplier<Optional<String>> tokens;

    /** Kept here because {@link RegistryClientConfig}, as a released record, cannot gain a component. */
    private final boolean isTlsOff;

    private volatile boolean hasSupplied;

    private TokenSource(String described, Supplier<Optional<String>> tokens) {
        this(described, tokens, false);
    }

    private TokenSource(String described, Supplier<Optional<String>> tokens, boolean isTlsOff) {
        this.isTlsOff = isTlsOff;
        this.described = described;
        this.tokens = tokens;
    }

    /**
     * Returns a source of one fixed token.
     *
     * @throws InvalidArgument if the token is malformed
     */
    public static TokenSource of(String token) {
        Optional<String> checked = Optional.of(checked(token));
        return new TokenSource(FIXED, () -> checked);
    }

    /**
     * Returns a source backed by a supplier. If the supplier throws, that call fails with {@link RegistryFault}; heartbeats
     * and watches try again. While it blocks, they use the previous token.
     *
     * @param tokens invoked for every call, so it should be fast; may return empty
     */
    public static TokenSource from(Supplier<Optional<String>> tokens) {
        return new TokenSource("supplied", Objects.requireNonNull(tokens, "tokens"));
    }

    /**
     * Returns a source that reads the token from a file and checks it for changes at most once a second. If a later
     * read fails, the previous token stays in use, the cause is logged once, and the read is retried.
     * The file may also contain blank lines and {@code #} comments.
     *
     * @throws UncheckedIOException if the file cannot be read now, or is larger than 64 KiB
     * @throws InvalidArgument if the file's content is not a well-formed token, or if its name is a token
     */
    public static TokenSource file(Path file) {
        return file(file, System::nanoTime);
    }

    static TokenSource file(Path file, LongSupplier nanos) {
        Secrets.checkFileName("token file", file);
        TokenFile held = new TokenFile(file, nanos);
        return new TokenSource("file " + file, held::token);
    }

    private static String checked(String token) {
        new CallContext(
                Optional.empty(),
                Criticality.NORMAL,
                Optional.empty(),
                Optional.empty(),
                Optional.of(token),
                0); // throws if the token is malformed
        return token;
    }

    /**
     * Returns whether the token never changes, so that reading it cannot block.
     *
     * @hidden
     */
    @Internal
    public boolean isFixed() {
        return described.equals(ABSENT) || described.equals(FIXED);
    }

    /**
     * Returns whether the user has turned TLS off, so that the token may be sent unencrypted beyond loopback.
     *
     * @hidden
     */
    @Internal
    public boolean isTlsOff() {
        return isTlsOff;
    }

    TokenSource withTlsOff(boolean newTlsOff) {
        return newTlsOff == isTlsOff ? this : new TokenSource(described, tokens, newTlsOff);
    }

    /**
     * Returns whether a call may carry a token. A supplier may never have one.
     *
     * @hidden
     */
    @Internal
    public boolean hasSupplied() {
        return hasSupplied;
    }

    /**
     * @throws RegistryFault if the supplier fails
     * @hidden
     */
    @Internal
    public Optional<String> token() {
        try {
            Optional<String> token = Objects.requireNonNull(tokens.get(), "it returned null instead of an Optional");
            if (token.isPresent() && !hasSupplied) {
                hasSupplied = true;
            }
            return token;
        } catch (Throwable e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new RegistryFault("not sent: the token supplier failed: " + Causes.describe(e), e);
        }
    }

    /** Describes the source without revealing the token. */
    @Override
    public String toString() {
        return "TokenSource[" + described + "]";
    }

    /** A token file and the token last read from it. */
    private static final class TokenFile {

        private static final long RELOAD_CHECK_NANOS = Duration.ofSeconds(1).toNanos();

        private final Path file;
        private final LongSupplier nanos;
        private final ReloadedFiles<Optional<String>> token;
        private long nextNanos;

        TokenFile(Path file, LongSupplier nanos) {
            this.file = file;
            this.nanos = nanos;
            try {
                this.token = new ReloadedFiles<>("the token", List.of(file), current -> Optional.of(read()), log::warn);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read token file " + file + ": " + Causes.reason(e), e);
            }
            this.nextNanos = nanos.getAsLong() + RELOAD_CHECK_NANOS;
        }

        private String read() throws IOException {
            TextFile text = TextFile.read(file, FILE_BYTES_MAX);
            try {
                return checked(text.onlyValue("token"));
            } catch (BadTextFile e) {
                throw new InvalidArgument("token", Causes.describe(e));
            } catch (InvalidArgument e) {
                throw new InvalidArgument("token", file + ": " + e.reason());
            }
        }

        synchronized Optional<String> token() {
            long nowNanos = nanos.getAsLong();
            if (nowNanos - nextNanos >= 0) {
                nextNanos = nowNanos + RELOAD_CHECK_NANOS;
                if (token.refresh()) {
                    log.info("reloaded the token from {}", file);
                }
            }
            return token.current();
        }
    }
}
