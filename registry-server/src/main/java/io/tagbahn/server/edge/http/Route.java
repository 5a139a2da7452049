// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.http;

import io.tagbahn.server.edge.Operation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * One operation of the HTTP port.
 *
 * @param method in upper case
 * @param template of its path, with names in braces, each of which stands for one segment
 * @param parameters of the query that it knows; one that ends in {@code *} stands for all that begin so. Others are refused
 * @param kind how much its calls matter
 */
public record Route(String method, String template, Set<String> parameters, Operation kind, Handler operation) {

    /** What the route does; nothing in it blocks. */
    @FunctionalInterface
    public interface Handler {
        /** @return fails with {@link io.tagbahn.model.RegistryException}; throwing one is the same */
        CompletionStage<HttpReply> run(HttpCall call);
    }

    List<String> segments() {
        return List.of(template.substring(1).split("/", -1));
    }

    boolean knows(String parameter) {
        return parameters.contains(parameter)
                || parameters.stream()
                        .anyMatch(known -> known.endsWith("*")
                                && parameter.length() >= known.length()
                                && parameter.startsWith(known.substring(0, known.length() - 1)));
    }
}
