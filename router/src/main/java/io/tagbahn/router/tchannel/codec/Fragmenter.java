// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Checksum;
import org.jspecify.annotations.Nullable;

/** Splits the start of a message into frames that fit, and computes their checksums. */
public final class Fragmenter {

    private Fragmenter() {}

    /**
     * Splits a first frame of any size. If it announces more frames, their checksums stay valid.
     *
     * @throws ProtocolViolation if the checksum type is Farmhash, which cannot be computed
     */
    public static List<Frame.Part> split(Frame.Part first) {
        Fragment whole = first.fragment();
        ChecksumType type = whole.checksumType();
        if (type == ChecksumType.FARMHASH) {
            throw new ProtocolViolation("cannot split a frame that has a Farmhash checksum; use CRC-32C");
        }
        Checksum checksum = type.start();
        Fragment empty = new Fragment(true, type, 0, List.of());
        List<Frame.Part> frames = new ArrayList<>();
        Frame.Part frame = first.with(first.id(), empty);
        List<byte[]> pieces = new ArrayList<>();
        int room = Frame.BYTES_MAX - FrameWriter.size(frame);
        for (int index = 0; index < whole.pieces().size(); index++) {
            byte[] arg = whole.pieces().get(index);
            // Only the next arg's length ends an arg, so an arg ends in a frame only if that length fits too.
            int closing = index == whole.pieces().size() - 1 ? 0 : Short.BYTES;
            int offset = 0;
            while (Short.BYTES + arg.length - offset + closing > room) {
                int end = Math.min(arg.length, offset + room - Short.BYTES);
                pieces.add(Arrays.copyOfRange(arg, offset, end));
                frames.add(frame.with(first.id(), fragment(true, type, checksum, pieces)));
                offset = end;
                frame = new Frame.Continuation(first.id(), first instanceof Frame.CallResponse, empty);
                pieces = new ArrayList<>();
                room = Frame.BYTES_MAX - FrameWriter.size(frame);
            }
            pieces.add(Arrays.copyOfRange(arg, offset, arg.length));
            room -= Short.BYTES + arg.length - offset;
        }
        frames.add(frame.with(first.id(), fragment(whole.more(), type, checksum, pieces)));
        return frames;
    }

    private static Fragment fragment(boolean more, ChecksumType type, @Nullable Checksum running, List<byte[]> pieces) {
        if (running == null) {
            return new Fragment(more, type, 0, pieces);
        }
        pieces.forEach(running::update);
        return new Fragment(more, type, (int) running.getValue(), pieces);
    }
}
