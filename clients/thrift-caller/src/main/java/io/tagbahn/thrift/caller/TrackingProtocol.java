// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.thrift.caller;

import io.tagbahn.client.calls.NotSent;
import org.apache.thrift.TApplicationException;
import org.apache.thrift.TException;
import org.apache.thrift.protocol.TField;
import org.apache.thrift.protocol.TMessage;
import org.apache.thrift.protocol.TMessageType;
import org.apache.thrift.protocol.TProtocol;
import org.apache.thrift.protocol.TProtocolDecorator;
import org.apache.thrift.protocol.TProtocolException;
import org.apache.thrift.protocol.TType;

/**
 * Follows the messages of a stub. The type of an exception does not tell whether a request went out or whether the host is at fault,
 * because the function may throw or wrap anything. The position in the exchange does.
 */
final class TrackingProtocol extends TProtocolDecorator {

    private enum State {
        IN_POOL,
        READY,
        WRITING,
        AWAITING,
        READING
    }

    private enum Response {
        NONE,
        /** A reply whose first field has not been read yet. */
        REPLY,
        RESULT,
        DECLARED_EXCEPTION,
        APPLICATION_EXCEPTION
    }

    private final SocketTransport socket;
    private State state = State.IN_POOL;
    private Response response = Response.NONE;
    private TMessage request = new TMessage();
    private int requests;
    /** Servers differ in what they do with a connection after an application exception, so it serves no further call. */
    private boolean hadApplicationException;

    TrackingProtocol(TProtocol protocol, SocketTransport socket) {
        super(protocol);
        this.socket = socket;
    }

    void beginAttempt() {
        state = State.READY;
        response = Response.NONE;
        requests = 0;
    }

    /** Returns whether the connection is fit for another call. */
    boolean endAttempt() {
        boolean isReusable = state == State.READY && !hadApplicationException;
        state = State.IN_POOL;
        return isReusable;
    }

    /** Returns how many requests of this attempt the host may have received in full. */
    int requests() {
        return requests;
    }

    /** Returns whether the attempt's only request was answered with a declared exception. */
    boolean wasDeclined() {
        return requests == 1 && response == Response.DECLARED_EXCEPTION;
    }

    /** Returns whether the function's exception is due to an unreadable response, or to a failure of the host's handler. */
    boolean isHostFault(Exception thrown) {
        return state == State.READING
                || (response == Response.APPLICATION_EXCEPTION
                        && thrown instanceof TApplicationException failure
                        && failure.getType() != TApplicationException.UNKNOWN_METHOD
                        && failure.getType() != TApplicationException.PROTOCOL_ERROR);
    }

    @Override
    public void writeMessageBegin(TMessage message) throws TException {
        if (state != State.READY) {
            throw new IllegalStateException(
                    state == State.IN_POOL
                            ? "the stub may be used only inside the function of its call"
                            : "the stub's previous request has not completed");
        } else if (requests == 0 && Thread.currentThread().isInterrupted()) {
            throw new NotSent("interrupted before the call was sent");
        } else if (requests == 0 && !socket.isOpen()) {
            throw new NotSent("the deadline passed before the function sent a request");
        }
        state = State.WRITING;
        response = Response.NONE;
        request = message;
        super.writeMessageBegin(message);
    }

    @Override
    public void writeMessageEnd() throws TException {
        requests++;
        state = request.type == TMessageType.ONEWAY ? State.READY : State.AWAITING;
        super.writeMessageEnd();
    }

    @Override
    public TMessage readMessageBegin() throws TException {
        state = State.READING;
        TMessage message = super.readMessageBegin();
        // A stub does not check this for an exception, which a server also sends for a oneway method that it does not
        // know.
        if (message.seqid != request.seqid) {
            throw new TProtocolException(
                    TProtocolException.INVALID_DATA, "got a response to another request, for " + message.name);
        }
        response = message.type == TMessageType.EXCEPTION ? Response.APPLICATION_EXCEPTION : Response.REPLY;
        hadApplicationException |= response == Response.APPLICATION_EXCEPTION;
        return message;
    }

    @Override
    public TField readFieldBegin() throws TException {
        TField field = super.readFieldBegin();
        if (response == Response.REPLY) {
            response = field.type == TType.STOP || field.id == 0 ? Response.RESULT : Response.DECLARED_EXCEPTION;
        }
        return field;
    }

    @Override
    public void readMessageEnd() throws TException {
        super.readMessageEnd();
        state = State.READY;
    }
}
