// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.cluster.replica;

/**
 * Detects a stalled node: two timeouts in a row with no response of any kind. Thread-safe.
 *
 * <p>One timeout proves nothing, because single calls are slow on a busy machine. A timeout during which nothing at all
 * arrived raises a suspicion. A second one, of a call sent after that, confirms it. A stall thus takes two full
 * timeouts in sequence, however many calls time out together. Any response ends it.
 */
public final class StallDetector {

    private long responses;
    private boolean suspected;
    private boolean confirmed;

    /** The detector's state when a call was sent. */
    public record Sent(long responses, boolean suspected) {}

    /**
     * Records that a call is sent.
     *
     * @param late count of responses so far that arrived after their deadline; they are signs of life too
     */
    public synchronized Sent sent(long late) {
        return new Sent(responses + late, suspected);
    }

    /** Records a response from the node. */
    public synchronized void responded() {
        responses++;
        suspected = false;
        confirmed = false;
    }

    /**
     * Records that a call timed out.
     *
     * @return true if this raised a suspicion, so that the node should be pinged at once
     */
    public synchronized boolean timedOut(Sent sent, long late) {
        if (responses + late != sent.responses()) {
            suspected = false;
            confirmed = false;
            return false;
        }
        confirmed |= suspected && sent.suspected();
        boolean arisen = !suspected;
        suspected = true;
        return arisen;
    }

    public synchronized boolean isConfirmed() {
        return confirmed;
    }
}
