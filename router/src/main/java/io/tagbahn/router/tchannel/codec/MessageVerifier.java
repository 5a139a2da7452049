// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.util.List;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** Verifies the fragments of one message as they pass, without keeping them: the checksum and the shape of the args. */
public final class MessageVerifier {

    private static final int ARG1_BYTES_MAX = 16 * 1024;

    private final ChecksumType type;
    private final @Nullable Checksum checksum;
    private int openArg;
    private int arg1Bytes;
    private boolean complete;

    public MessageVerifier(ChecksumType type) {
        this.type = type;
        this.checksum = type.start();
    }

    /**
     * Verifies the next fragment.
     *
     * @throws ProtocolViolation if it does not continue the message correctly
     */
    public void verify(Fragment fragment) {
        if (complete) {
            throw new ProtocolViolation("a frame follows the last frame of the message");
        }
        complete = !fragment.more();
        if (fragment.checksumType() != type) {
            throw new ProtocolViolation("the checksum type changes from " + type + " to " + fragment.checksumType());
        }
        List<byte[]> pieces = fragment.pieces();
        if (openArg == 0 && !pieces.isEmpty()) {
            arg1Bytes += pieces.get(0).length;
        }
        if (arg1Bytes > ARG1_BYTES_MAX) {
            throw new ProtocolViolation("arg1 may have at most " + ARG1_BYTES_MAX + " bytes, got " + arg1Bytes);
        }
        openArg += Math.max(0, pieces.size() - 1);
        if (openArg >= Fragment.ARGS) {
            throw new ProtocolViolation("the message has more than " + Fragment.ARGS + " args");
        }
        if (complete && openArg < Fragment.ARGS - 1) {
            // Node drops arg3 if arg2 ends with its frame, and a Node instance closes the connection on such a message.
            throw new ProtocolViolation("the message has fewer than " + Fragment.ARGS + " args");
        }
        if (checksum != null) {
            pieces.forEach(checksum::update);
            if ((int) checksum.getValue() != fragment.checksum()) {
                throw new ProtocolViolation("wrong " + type + " checksum");
            }
        }
    }
}
