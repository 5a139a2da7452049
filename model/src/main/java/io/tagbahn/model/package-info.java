// SPDX-License-Identifier: Apache-2.0
/**
 * Tagbahn's value types. Each validates itself on construction, so a value that exists is valid.
 *
 * <p>This package reads no clock and depends on no library. Its only I/O is the name lookup in {@link
 * io.tagbahn.model.HostPort#socketAddress}. It parses tags itself because parsing is on
 * the path of every call and runs in services that embed the client, which should not have to load Jena.
 */
@NullMarked
package io.tagbahn.model;

import org.jspecify.annotations.NullMarked;
