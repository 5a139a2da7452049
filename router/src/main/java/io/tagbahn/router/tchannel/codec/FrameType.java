// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

/** The type codes and other constants of the frame layout. */
final class FrameType {

    static final int INIT_REQUEST = 0x01;
    static final int INIT_RESPONSE = 0x02;
    static final int CALL_REQUEST = 0x03;
    static final int CALL_RESPONSE = 0x04;
    static final int REQUEST_CONTINUATION = 0x13;
    static final int RESPONSE_CONTINUATION = 0x14;
    static final int CANCEL = 0xC0;
    static final int CLAIM = 0xC1;
    static final int PING_REQUEST = 0xD0;
    static final int PING_RESPONSE = 0xD1;
    static final int ERROR = 0xFF;

    /** Size (2), type (1), reserved (1), id (4), reserved (8). */
    static final int HEADER_BYTES = 16;

    static final int VERSION = 2;
    static final int FLAG_MORE = 0x01;
    static final int FLAG_STREAMING = 0x02;

    private FrameType() {}
}
