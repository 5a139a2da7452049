// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

final class CausesTest {

    @Test
    void fileErrorIsWordedAsTheShellWould() {
        Exception denied = new CompletionException(new UncheckedIOException(new AccessDeniedException("data")));

        assertThat(Causes.describe(denied)).isEqualTo("data: permission denied");
        assertThat(Causes.reason(denied)).isEqualTo("permission denied");
        assertThat(Causes.reason(new FileSystemException("data", null, "Read-only file system")))
                .isEqualTo("read-only file system");
    }

    @Test
    void noClassNameRemains() {
        assertThat(Causes.reason(new IOException("TLS failed: " + new IllegalStateException("no key"))))
                .isEqualTo("TLS failed: no key");
        assertThat(Causes.reason(new ClosedChannelException())).isEqualTo("connection closed");
        assertThat(Causes.reason(new UnknownHostException("registry"))).isEqualTo("unknown host registry");
        assertThat(Causes.reason(new IllegalStateException())).isEqualTo("illegal state error");
    }
}
