// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.bench.peers;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.paired.Wrk;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** How a registry's HTTP API registers, looks up and watches instances. */
interface RegistryApi {

    /** A watch that is waiting for a change. */
    interface Watch {

        /** Blocks until the watcher has been told of the instance. */
        void await(String id) throws IOException;
    }

    /**
     * The requests with which a client follows a service.
     *
     * @param next makes the request that follows a response, given that response's headers by name
     */
    record Feed(HttpConnection.Request first, Function<UnaryOperator<String>, HttpConnection.Request> next) {

        /** Returns a feed whose response does not end. */
        static Feed stream(HttpConnection.Request request) {
            return new Feed(request, headers -> request);
        }
    }

    /** @param slot 0 to 2; selects the host and the port */
    HttpConnection.Request register(String service, String id, int slot);

    /** Registers an instance and all its tags in one request. The tags must need no escaping in JSON. */
    HttpConnection.Request registerWithTags(String service, String id, int slot, List<String> tags);

    /** Looks up the instances with a tag that only this service has. The response spells ids as {@link #inEvents} does. */
    HttpConnection.Request lookupByTag(String service, String tag);

    /** @param id that of an instance in slot 0 */
    HttpConnection.Request deregister(String id);

    /** Texts in the response to a successful registration. */
    List<String> registered();

    /** Returns Lua code for {@link Wrk} that registers a new instance with each request, three to a service. */
    default String registrationScript() {
        HttpConnection.Request template = register("%s", "%s", 0);
        return """
                local function next_request(n)
                  local service = "new-" .. prefix .. "-" .. math.floor(n / 3)
                  local id = service .. "-" .. n %% 3
                  return wrk.format("%s", %s, {Host = wrk.headers.Host, ["Content-Type"] = "application/json"},
                    string.format(%s, service, id))
                end
                """.formatted(template.method(), Wrk.literal(template.path()), Wrk.literal(template.body()));
    }

    HttpConnection.Request lookup(String service);

    /** Texts in the response to a lookup that found all three instances. */
    List<String> found();

    /** The domain of service names in DNS, if the registry serves DNS. */
    Optional<String> dnsDomain();

    /** Starts to watch a service on a connection that serves nothing else. */
    Watch watch(HttpConnection connection, String service) throws IOException;

    /** Returns the cheapest way to follow a service that the node at a port offers over HTTP. */
    Feed feed(int port, String service) throws IOException;

    /** Returns an id as it is spelled in the responses of a {@link Feed}. */
    default String inEvents(String id) {
        return id;
    }

    /** Returns a watch that long-polls: {@code next} makes each request from the previous response. */
    static Watch longPoll(
            HttpConnection connection,
            HttpConnection.Request first,
            Function<HttpConnection.Response, HttpConnection.Request> next)
            throws IOException {
        connection.send(next.apply(connection.call(first).require(List.of())));
        return id -> {
            HttpConnection.Response response = connection.receive().require(List.of());
            if (!response.body().contains(id)) {
                // A long poll may return early, but the change cannot be missing twice.
                connection.call(next.apply(response)).require(List.of(id));
            }
        };
    }

    static String host(int slot) {
        return "127.0.0." + (slot + 1);
    }

    /** Returns the JSON member with the port of each of a service's instances. */
    static List<String> ports(String field) {
        return IntStream.range(0, Catalog.INSTANCES)
                .mapToObj(slot -> "\"" + field + "\":" + (Catalog.FIRST_PORT + slot))
                .toList();
    }
}
