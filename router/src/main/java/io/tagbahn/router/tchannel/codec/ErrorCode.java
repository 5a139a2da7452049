// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

/** The codes of error frames. */
public enum ErrorCode {
    TIMEOUT(0x01),
    CANCELLED(0x02),
    /** The call was not executed because of load. */
    BUSY(0x03),
    /** The call was not executed for another reason, and may succeed elsewhere. */
    DECLINED(0x04),
    /** The call may have been executed. */
    UNEXPECTED(0x05),
    BAD_REQUEST(0x06),
    NETWORK(0x07),
    UNHEALTHY(0x08),
    /** The sender closes the connection. */
    FATAL(0xFF);

    final int code;

    ErrorCode(int code) {
        this.code = code;
    }

    /** Maps an unknown code to {@link #UNEXPECTED}, because stock clients close the connection on it. */
    static ErrorCode of(int code) {
        for (ErrorCode each : values()) {
            if (each.code == code) {
                return each;
            }
        }
        return UNEXPECTED;
    }
}
