// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

/** The trace context of a call. Bit 0 of the flags means that the trace is sampled. */
public record Tracing(long spanId, long parentId, long traceId, byte flags) {

    public static final Tracing NONE = new Tracing(0, 0, 0, (byte) 0);

    static final int BYTES = 25;
}
