// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc;

import io.netty.channel.Channel;
import io.tagbahn.net.UnsentResponses;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Supplier;
import org.apache.thrift.TSerializable;

/**
 * Orders the responses of one connection: by completion, or by request if a sequence id repeats among the calls in
 * flight.
 *
 * <p>A response is encoded only while the channel is writable. When many calls complete at once, such as long polls on
 * the same change, their responses stay unencoded until the peer has read the earlier ones. The limit on calls in
 * flight bounds their number.
 *
 * <p>The result of a watch may also wait for room among the {@link UnsentResponses}. Responses with other sequence ids overtake it,
 * so that it delays no heartbeat. Confined to the connection's event loop.
 */
final class ResponseQueue {

    private final Channel channel;
    private final ResponseBatch batch;
    private final Supplier<WireForm> form;
    private final UnsentResponses.Reader reader;
    private final Runnable afterWait;
    /** The first call in flight for each sequence id. */
    private final Map<Integer, CallInFlight> inFlight = new HashMap<>();
    /** Completed calls that are not yet encoded. They are sent in this order, before any others. */
    private final Queue<CallInFlight> deferred = new ArrayDeque<>();

    /** The results that wait for room, and the later responses with their sequence ids. */
    private final Queue<CallInFlight> parked = new ArrayDeque<>();

    /**
     * @param form supplies the connection's wire form, which is known by the time of the first response
     * @param afterWait runs after responses that had waited for room were added to the batch
     */
    ResponseQueue(
            Channel channel,
            ResponseBatch batch,
            Supplier<WireForm> form,
            UnsentResponses.Reader reader,
            Runnable afterWait) {
        this.reader = reader;
        this.afterWait = afterWait;
        this.channel = channel;
        this.batch = batch;
        this.form = form;
    }

    /** Returns whether all responses have been flushed. */
    boolean isEmpty() {
        return deferred.isEmpty() && parked.isEmpty() && batch.isEmpty();
    }

    /** Returns the number of responses that wait for the channel to become writable. */
    int deferred() {
        return deferred.size();
    }

    /** Returns the number of responses that wait for room. */
    int parked() {
        return parked.size();
    }

    /** Reserves the position of a call that did not complete immediately. */
    void enqueue(CallInFlight call) {
        if (call.oneway) {
            return;
        }
        CallInFlight first = inFlight.get(call.sequenceId);
        if (first == null) {
            inFlight.put(call.sequenceId, call);
        } else {
            first.last.next = call;
            first.last = call;
        }
    }

    /** Responds to a call that completed immediately. */
    void finish(CallInFlight call, TSerializable reply) {
        if (call.oneway) {
            return;
        }
        call.reply = reply;
        CallInFlight first = inFlight.isEmpty() ? null : inFlight.get(call.sequenceId);
        if (first == null) {
            write(call);
        } else {
            first.last.next = call;
            first.last = call;
        }
    }

    /** Writes the completed calls at the front of the chain with this call's sequence id. */
    void advance(CallInFlight call) {
        if (call.oneway || inFlight.get(call.sequenceId) != call) {
            return;
        }
        CallInFlight front = call;
        CallInFlight last = call.last;
        while (front != null) {
            if (front.reply == null) {
                front.last = last;
                inFlight.put(front.sequenceId, front);
                return;
            }
            CallInFlight next = front.next;
            write(front);
            front = next;
        }
        inFlight.remove(call.sequenceId);
    }

    private void write(CallInFlight call) {
        call.next = null;
        if (deferred.isEmpty() && channel.isWritable()) {
            encodeOrPark(call);
        } else {
            deferred.add(call);
        }
    }

    /** Writes deferred responses while the channel is writable. */
    void resume() {
        while (!deferred.isEmpty() && channel.isWritable()) {
            encodeOrPark(deferred.remove());
        }
    }

    private void encodeOrPark(CallInFlight call) {
        if (isBehindParked(call) || !encode(call)) {
            parked.add(call);
            awaitRoom();
        }
    }

    private boolean isBehindParked(CallInFlight call) {
        return !parked.isEmpty() && parked.stream().anyMatch(earlier -> earlier.sequenceId == call.sequenceId);
    }

    private boolean encode(CallInFlight call) {
        return batch.add(call, Objects.requireNonNull(call.reply), form.get());
    }

    private void awaitRoom() {
        if (!parked.isEmpty()) {
            reader.awaitRoom(parked.element().responseBytes, this::sendParked);
        }
    }

    /** Sends one response, so that the connections take turns. */
    private void sendParked() {
        if (!parked.isEmpty() && encode(parked.element())) {
            parked.remove();
        }
        awaitRoom();
        afterWait.run();
    }

    void clear() {
        inFlight.clear();
        deferred.clear();
        parked.clear();
        batch.release();
    }
}
