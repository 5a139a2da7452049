// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.net.ReloadedFiles;
import io.tagbahn.net.TlsContext;
import io.tagbahn.net.TlsIdentity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads a listener's TLS files, and polls them for changes. */
final class TlsReloader implements AutoCloseable {

    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Logger log = LoggerFactory.getLogger(TlsReloader.class);

    private final List<Path> files;
    private final ThreadScheduler timer = new ThreadScheduler("router-tls", ThreadScheduler.OnClose.DISCARD);
    private final ReloadedFiles<ProxyTls.Loaded> loaded;

    /** @throws InvalidArgument if a file is unusable */
    TlsReloader(ProxyTls tls) {
        this.files = tls.files();
        this.loaded = new ReloadedFiles<>("the TLS files", files, tls::load, log::warn);
        logImplementation();
    }

    private void logImplementation() {
        current().listenerContext().ifPresent(context -> log.info("TLS uses {}", context.implementation()));
    }

    ProxyTls.Loaded current() {
        return loaded.current();
    }

    void registerMetrics(MeterRegistry meters, String listener) {
        registerExpiry(meters, listener, "clients", () -> current().listener());
        registerExpiry(meters, listener, "instances", () -> current().upstream());
    }

    private static void registerExpiry(
            MeterRegistry meters, String listener, String peer, Supplier<Optional<ProxyTls.LoadedIdentity>> identity) {
        Gauge.builder(
                        "tagbahn.router.certificate.expiry.timestamp.seconds",
                        () -> seconds(identity.get(), own -> own.expiresAt().getEpochSecond()))
                .description(
                        "When the certificate chain for clients or for instances first expires; +Inf if there is none")
                .tags("listener", listener, "peer", peer)
                .register(meters);
        Gauge.builder(
                        "tagbahn.router.certificate.lifetime.seconds",
                        () -> seconds(identity.get(), own -> own.lifetime().toSeconds()))
                .description("The validity period of the certificate that expires then; +Inf if there is none")
                .tags("listener", listener, "peer", peer)
                .register(meters);
    }

    private static double seconds(Optional<ProxyTls.LoadedIdentity> loaded, ToLongFunction<TlsIdentity> value) {
        return loaded.isPresent() ? value.applyAsLong(loaded.get().identity()) : Double.POSITIVE_INFINITY;
    }

    /** @param listener receives each new version of the files */
    void start(Consumer<ProxyTls.Loaded> listener) {
        if (!files.isEmpty()) {
            timer.after(POLL, () -> poll(listener));
        }
    }

    /** Makes the next poll read the files, even if they seem unchanged. */
    void reload() {
        timer.execute(loaded::invalidate);
    }

    private void poll(Consumer<ProxyTls.Loaded> listener) {
        timer.after(POLL, () -> poll(listener));
        ProxyTls.Loaded previous = current();
        if (loaded.refresh()) {
            previous.listenerContext().ifPresent(TlsContext::releaseBoringSsl);
            listener.accept(current());
            log.info("reloaded the TLS files {}", files);
            Stream.concat(current().listener().stream(), current().upstream().stream())
                    .forEach(own -> own.identity().rotation().ifPresent(log::warn));
            logImplementation();
        }
    }

    @Override
    public void close() {
        timer.close();
        current().listenerContext().ifPresent(TlsContext::releaseBoringSsl);
    }
}
