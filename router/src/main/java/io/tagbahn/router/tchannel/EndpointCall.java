// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import io.tagbahn.concurrent.Futures;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.InvalidServiceName;
import io.tagbahn.model.NotReady;
import io.tagbahn.model.Overloaded;
import io.tagbahn.model.RegistryException;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.model.Unreachable;
import io.tagbahn.router.Dispatcher;
import io.tagbahn.router.tchannel.codec.Args;
import io.tagbahn.router.tchannel.codec.ChecksumType;
import io.tagbahn.router.tchannel.codec.ErrorCode;
import io.tagbahn.router.tchannel.codec.Fragment;
import io.tagbahn.router.tchannel.codec.Fragmenter;
import io.tagbahn.router.tchannel.codec.Frame;
import io.tagbahn.router.tchannel.codec.Headers;
import io.tagbahn.text.Causes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call to the router itself: collects the request, runs one of {@link HyperbahnEndpoints}, and sends the response. */
final class EndpointCall extends IncomingCall {

    static final int REQUEST_BYTES_MAX = 1 << 20;

    private static final Logger log = LoggerFactory.getLogger(EndpointCall.class);

    private final HyperbahnEndpoints endpoints;

    EndpointCall(Connection caller, Frame.CallRequest request, Dispatcher dispatcher, HyperbahnEndpoints endpoints) {
        super(caller, request, dispatcher);
        this.endpoints = endpoints;
    }

    @Override
    void onRequest(Frame.Part part) {
        if (heldBytes() > REQUEST_BYTES_MAX) {
            fail(ErrorCode.BAD_REQUEST, "a request to hyperbahn may have at most " + REQUEST_BYTES_MAX + " bytes");
        } else if (hold(part) && isRequestComplete()) {
            List<byte[]> args = Args.join(held());
            releaseHeld();
            String endpoint = new String(args.get(0), StandardCharsets.UTF_8);
            endpoints
                    .call(caller, scheme(), endpoint, args.get(2))
                    .whenCompleteAsync(this::onResult, connections.loop());
        }
    }

    private void onResult(@Nullable Reply reply, Throwable error) {
        int bytesMax = connections.limits().fullBytes();
        if (isDone()) {
            return;
        }
        if (reply == null) {
            Throwable cause = Futures.cause(error);
            fail(codeOf(cause), Causes.reason(cause));
        } else if (reply.body().size() > bytesMax) {
            fail(ErrorCode.BAD_REQUEST, "the response exceeds " + bytesMax + " bytes; ask for fewer names or tags");
        } else {
            respond(reply);
        }
    }

    private void respond(Reply reply) {
        ChecksumType requested = head.fragment().checksumType();
        ChecksumType type = requested == ChecksumType.FARMHASH ? ChecksumType.CRC_32C : requested;
        byte[] noHeaders = scheme().equals(HyperbahnEndpoints.JSON) ? new byte[] {'{', '}'} : new byte[Short.BYTES];
        Fragment args = new Fragment(
                false, type, 0, List.of(new byte[0], noHeaders, reply.body().toByteArray()));
        Headers headers = new Headers(Map.of(Headers.ARG_SCHEME, scheme()));
        Fragmenter.split(new Frame.CallResponse(head.id(), false, reply.code(), head.tracing(), headers, args))
                .forEach(caller::write);
        responded(reply.code());
    }

    /** Uses error frames for the registry's errors, because stock clients cannot name exceptions beyond Hyperbahn's. */
    private static ErrorCode codeOf(Throwable error) {
        if (error instanceof InvalidArgument || error instanceof InvalidServiceName || error instanceof Unauthorized) {
            return ErrorCode.BAD_REQUEST;
        }
        if (error instanceof Overloaded) {
            return ErrorCode.BUSY;
        }
        if (error instanceof NotReady || error instanceof Unreachable) {
            return ErrorCode.DECLINED;
        }
        if (!(error instanceof RegistryException)) {
            log.error("a call to hyperbahn failed", error);
        }
        return ErrorCode.UNEXPECTED;
    }

    private String scheme() {
        return head.headers().get(Headers.ARG_SCHEME);
    }

    @Override
    boolean isCongested() {
        return false;
    }
}
