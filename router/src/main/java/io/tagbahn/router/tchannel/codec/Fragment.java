// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.util.List;

/**
 * The pieces of a message's args that one frame carries. Every piece but the last ends an arg. If more frames follow,
 * the first piece of the next frame extends the last piece of this one.
 *
 * @param more whether another frame of the message follows
 * @param checksum covers the arg bytes of this frame and of all earlier frames of the message
 */
public record Fragment(boolean more, ChecksumType checksumType, int checksum, List<byte[]> pieces) {

    /** The number of args of a message. */
    public static final int ARGS = 3;

    /** Returns the size on the wire, without the flags. */
    public int bytes() {
        int bytes = checksumType.bytes();
        for (byte[] piece : pieces) {
            bytes += Short.BYTES + piece.length;
        }
        return bytes;
    }
}
