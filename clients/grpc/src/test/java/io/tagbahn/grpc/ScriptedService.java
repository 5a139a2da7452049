// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.grpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/** A streaming method that echoes messages and metadata, and ends as the request's metadata tells it to. */
final class ScriptedService {

    /** The status code with which the call ends. */
    static final Metadata.Key<String> CODE = Metadata.Key.of("code", Metadata.ASCII_STRING_MARSHALLER);

    static final Metadata.Key<byte[]> BINARY = Metadata.Key.of("blob-bin", Metadata.BINARY_BYTE_MARSHALLER);

    private static final Metadata.Key<String> SEEN = Metadata.Key.of("seen", Metadata.ASCII_STRING_MARSHALLER);
    /** The headers that the manual says the router adds, and the timeout, which differs from call to call. */
    private static final Set<String> VARYING = Set.of(
            "via",
            "x-forwarded-for",
            "x-forwarded-host",
            "x-forwarded-proto",
            "tagbahn-instance",
            "date",
            "grpc-timeout");

    private static final MethodDescriptor<String, String> ECHO = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("Scripted/echo")
            .build();

    final Semaphore cancelled = new Semaphore(0);
    final AtomicInteger completed = new AtomicInteger();

    ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder("Scripted")
                .addMethod(ECHO, this::serve)
                .build();
    }

    private ServerCall.Listener<String> serve(ServerCall<String, String> call, Metadata headers) {
        Metadata echoed = new Metadata();
        echoed.put(
                SEEN,
                call.getAuthority() + describe(headers) + (Context.current().getDeadline() != null));
        echoed.merge(headers, Set.of(BINARY));
        call.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            private boolean started;

            @Override
            public void onMessage(String message) {
                if (!started) {
                    started = true;
                    Metadata copy = new Metadata();
                    copy.merge(echoed);
                    call.sendHeaders(copy);
                }
                call.sendMessage(message);
            }

            @Override
            public void onHalfClose() {
                completed.incrementAndGet();
                String code = headers.get(CODE);
                call.close(
                        code == null
                                ? Status.OK
                                : Status.fromCodeValue(Integer.parseInt(code)).withDescription("100% caf\u00e9\n"),
                        echoed);
            }

            @Override
            public void onCancel() {
                cancelled.release();
            }
        };
    }

    private static String describe(Metadata metadata) {
        Metadata rest = new Metadata();
        for (String name : new TreeSet<>(metadata.keys())) {
            if (!VARYING.contains(name)) {
                rest.merge(
                        metadata,
                        Set.of(
                                name.endsWith("-bin")
                                        ? BINARY
                                        : Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
            }
        }
        return rest.toString();
    }

    /** A call that records everything that its client receives. */
    static final class Call extends ClientCall.Listener<String> {
        final ClientCall<String, String> stream;
        final CompletableFuture<String> firstMessage = new CompletableFuture<>();
        final CompletableFuture<Status> status = new CompletableFuture<>();
        private final List<String> events = new ArrayList<>();

        Call(Channel channel, CallOptions options, Metadata headers) {
            stream = channel.newCall(ECHO, options);
            stream.start(this, headers);
            stream.request(Integer.MAX_VALUE);
        }

        Call send(String message) {
            stream.sendMessage(message);
            return this;
        }

        /** Ends the request, and returns what has been received when the call has ended. */
        List<String> finish() {
            stream.halfClose();
            status.join();
            return events;
        }

        @Override
        public void onHeaders(Metadata headers) {
            events.add("headers " + describe(headers));
        }

        @Override
        public void onMessage(String message) {
            events.add(message.length() + " bytes, hash " + message.hashCode());
            firstMessage.complete(message);
        }

        @Override
        public void onClose(Status result, Metadata trailers) {
            events.add(result.getCode() + " " + result.getDescription() + " " + describe(trailers));
            firstMessage.completeExceptionally(result.asException());
            status.complete(result);
        }
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<String> {
        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(ISO_8859_1));
        }

        @Override
        public String parse(InputStream stream) {
            try {
                return new String(stream.readAllBytes(), ISO_8859_1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
