// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel.codec;

import java.util.Map;

/** A TChannel frame. The requester picks the id, which is unique per connection and direction. */
public sealed interface Frame {

    /** Maximum size of a frame, including its header. */
    int BYTES_MAX = 65_535;

    /** The id of an error that concerns the whole connection. */
    int CONNECTION_ID = 0xFFFFFFFF;

    int id();

    /** The first frame that each side sends. */
    record Init(int id, boolean response, Map<String, String> headers) implements Frame {}

    /** A frame that carries a part of a message's three args. */
    sealed interface Part extends Frame {

        Fragment fragment();

        /** Returns a copy with another id and fragment. */
        Part with(int newId, Fragment newFragment);
    }

    /**
     * The first frame of a request.
     *
     * @param streaming whether the ttl covers only the first frame of the response
     */
    record CallRequest(
            int id,
            boolean streaming,
            long ttlMillis,
            Tracing tracing,
            String service,
            Headers headers,
            Fragment fragment)
            implements Part {

        @Override
        public CallRequest with(int newId, Fragment newFragment) {
            return new CallRequest(newId, streaming, ttlMillis, tracing, service, headers, newFragment);
        }
    }

    /**
     * The first frame of a response.
     *
     * @param code 0 for success; anything else is a failure of the application
     */
    record CallResponse(int id, boolean streaming, int code, Tracing tracing, Headers headers, Fragment fragment)
            implements Part {

        @Override
        public CallResponse with(int newId, Fragment newFragment) {
            return new CallResponse(newId, streaming, code, tracing, headers, newFragment);
        }
    }

    /** A further frame of a request or response. */
    record Continuation(int id, boolean response, Fragment fragment) implements Part {

        @Override
        public Continuation with(int newId, Fragment newFragment) {
            return new Continuation(newId, response, newFragment);
        }
    }

    /** Withdraws a request. */
    record Cancel(int id, long ttlMillis, Tracing tracing, String reason) implements Frame {}

    /** Claims a speculative call for one of the instances that received it. */
    record Claim(int id, long ttlMillis, Tracing tracing) implements Frame {}

    /** A liveness probe, or the response to one. */
    record Ping(int id, boolean response) implements Frame {}

    /** An error frame: ends a call, or the connection, for a reason outside the application. */
    record Failure(int id, ErrorCode code, Tracing tracing, String message) implements Frame {}
}
