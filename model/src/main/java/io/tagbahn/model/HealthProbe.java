// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

/** The request that a health check makes: TCP, HTTP or gRPC. */
public sealed interface HealthProbe {

    /** Returns the probe in command-line syntax: {@code tcp}, {@code http=/ready} or {@code grpc=shop.v1}. */
    String text();

    /** Passes if the instance accepts a connection. */
    record Tcp() implements HealthProbe {
        @Override
        public String text() {
            return "tcp";
        }
    }

    /**
     * Passes if a GET returns a status from 200 to 299. Redirects are not followed.
     *
     * @param path the path and query: 1 to 2048 printable ASCII characters, starting with '/'
     * @param host the Host header, at most 255 characters, or empty for the instance's address
     */
    record Http(String path, String host) implements HealthProbe {

        public static final int PATH_CHARS_MAX = 2_048;
        public static final int HOST_CHARS_MAX = 255;

        public Http {
            if (path.length() > PATH_CHARS_MAX || !path.startsWith("/") || !isVisible(path)) {
                throw new InvalidArgument(
                        "path",
                        "must start with '/' and have at most " + PATH_CHARS_MAX + " ASCII characters without spaces");
            }
            if (host.length() > HOST_CHARS_MAX
                    || !host.chars()
                            .allMatch(c -> c < 0x80 && (Character.isLetterOrDigit(c) || "-._:[]".indexOf(c) >= 0))) {
                throw new InvalidArgument(
                        "hostHeader",
                        "must be a host with an optional port: at most " + HOST_CHARS_MAX
                                + " letters, digits or characters of -._:[]");
            }
        }

        @Override
        public String text() {
            return "http=" + path + (host.isEmpty() ? "" : " host=" + host);
        }
    }

    /**
     * Passes if {@code grpc.health.v1.Health/Check} returns SERVING over HTTP/2.
     *
     * @param service the service to check, at most 255 printable ASCII characters, or empty for the whole server
     */
    record Grpc(String service) implements HealthProbe {

        public static final int SERVICE_CHARS_MAX = 255;

        public Grpc {
            if (service.length() > SERVICE_CHARS_MAX || !isVisible(service)) {
                throw new InvalidArgument(
                        "grpcService", "must have at most " + SERVICE_CHARS_MAX + " ASCII characters without spaces");
            }
        }

        @Override
        public String text() {
            return service.isEmpty() ? "grpc" : "grpc=" + service;
        }
    }

    /** Parses the syntax of {@link #text()}. An HTTP probe uses the instance's address as its Host header. */
    static HealthProbe parse(String text) {
        int equals = text.indexOf('=');
        String kind = equals < 0 ? text : text.substring(0, equals);
        String rest = equals < 0 ? "" : text.substring(equals + 1);
        return switch (kind) {
            case "tcp" -> {
                if (equals >= 0) {
                    throw new InvalidArgument("check", "tcp takes no value, got '" + text + "'");
                }
                yield new Tcp();
            }
            case "http" -> new Http(equals < 0 ? "/" : rest, "");
            case "grpc" -> new Grpc(rest);
            default ->
                throw new InvalidArgument("check", "must be tcp, http=/PATH or grpc[=SERVICE], got '" + text + "'");
        };
    }

    private static boolean isVisible(String text) {
        return text.chars().allMatch(c -> c > 0x20 && c < 0x7F);
    }
}
