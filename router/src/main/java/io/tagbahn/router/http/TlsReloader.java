// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.http;

import io.tagbahn.concurrent.ThreadScheduler;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.text.FileState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reloads a listener's TLS files when they change. Unusable files are logged once and leave the current ones in use. */
final class TlsReloader implements AutoCloseable {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final Logger log = LoggerFactory.getLogger(TlsReloader.class);

    private final List<Path> files;
    private final ThreadScheduler timer = new ThreadScheduler("router-tls", ThreadScheduler.OnClose.DISCARD);
    private List<FileState> loaded;

    /** Create it before the files are first read, so that it misses no change. */
    TlsReloader(ProxyTls tls) {
        this.files = tls.files();
        this.loaded = states();
    }

    /** @param reload reads and applies the files, or throws {@link InvalidArgument} */
    void start(Runnable reload) {
        if (!files.isEmpty()) {
            timer.after(POLL, () -> poll(reload));
        }
    }

    /** Makes the next poll read the files, even if they seem unchanged. */
    void reload() {
        timer.execute(() -> loaded = List.of());
    }

    private void poll(Runnable reload) {
        timer.after(POLL, () -> poll(reload));
        List<FileState> current = states();
        if (current.equals(loaded)) {
            return;
        }
        loaded = current;
        try {
            reload.run();
            log.info("reloaded the TLS files {}", files);
        } catch (InvalidArgument e) {
            log.warn("cannot reload the TLS files; keeping the current ones: {}", e.reason());
        }
    }

    private List<FileState> states() {
        return files.stream().map(FileState::of).toList();
    }

    @Override
    public void close() {
        timer.close();
    }
}
