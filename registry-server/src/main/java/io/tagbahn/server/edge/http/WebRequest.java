// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.model.CallContext;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A request over HTTP as a {@link WebResource} sees it: read whole, within the limits of the port.
 *
 * @param method in upper case
 * @param path decoded, without the query
 * @param parameters of the query of the address, decoded, in their order
 * @param headers by name in lower case; those that come several times are joined by commas (RFC 9110, section 5.3)
 * @param body empty where there is none; not to be changed
 * @param context deadline, caller, trace and token, from the headers
 */
public record WebRequest(
        String method,
        String path,
        Map<String, List<String>> parameters,
        Map<String, String> headers,
        ByteBuffer body,
        CallContext context) {

    public Optional<String> parameter(String name) {
        return parameters.getOrDefault(name, List.of()).stream().findFirst();
    }

    public Optional<String> header(String nameInLowerCase) {
        return Optional.ofNullable(headers.get(nameInLowerCase));
    }
}
