// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node.config;

import io.tagbahn.text.Causes;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.Supplier;

/** A node cannot listen on an address. Names the setting that chooses the address. */
public final class BindFailure extends UncheckedIOException {

    private final String key;

    private BindFailure(String key, UncheckedIOException failure) {
        super(key + ": " + Causes.describe(failure), Objects.requireNonNull(failure.getCause()));
        this.key = key;
    }

    /** Starts a server, and attributes its I/O failure to a setting. */
    public static <T> T naming(Setting<?> setting, Supplier<T> start) {
        try {
            return start.get();
        } catch (UncheckedIOException e) {
            throw new BindFailure(setting.key(), e);
        }
    }

    /** Returns the key of the setting. */
    public String key() {
        return key;
    }
}
