// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.Stream;

/** Joins the fragments of a verified message into its three args. */
public final class Args {

    private Args() {}

    public static List<byte[]> join(List<? extends Frame.Part> frames) {
        List<ByteArrayOutputStream> args =
                Stream.generate(ByteArrayOutputStream::new).limit(Fragment.ARGS).toList();
        int open = 0;
        for (Frame.Part frame : frames) {
            List<byte[]> pieces = frame.fragment().pieces();
            for (int i = 0; i < pieces.size(); i++) {
                args.get(open + i).writeBytes(pieces.get(i));
            }
            open += Math.max(0, pieces.size() - 1);
        }
        return args.stream().map(ByteArrayOutputStream::toByteArray).toList();
    }
}
