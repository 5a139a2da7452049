// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.lookup;

/** Estimates the size of a response before it is encoded. */
final class ResponseSize {

    private final int bytesMax;
    private long bytes;

    /** @param bytesMax the response size limit */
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
