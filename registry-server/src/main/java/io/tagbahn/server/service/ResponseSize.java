// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service;

/** Adds up what an answer takes, before it is made. */
final class ResponseSize {

    private final int bytesMax;
    private long bytes;

    /** @param bytesMax bytes of the longest answer that is sent */
    ResponseSize(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    void add(int more) {
        bytes += more;
    }

    boolean fits() {
        return bytes <= bytesMax;
    }

    int bytesMax() {
        return bytesMax;
    }
}
