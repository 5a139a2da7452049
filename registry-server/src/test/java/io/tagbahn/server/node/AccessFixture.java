// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.TokenInbox;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes that require tokens, and connects callers to their Thrift ports. */
abstract class AccessFixture {

    static final String NS = "http://example.org/works#";
    static final String ONTOLOGY = """
            @prefix : <http://example.org/works#> .
            @prefix rdfs: <http://www.w3.org/2000/01/rdf-schema#> .
            :Book rdfs:subClassOf :Work . :Novel rdfs:subClassOf :Book . :Payment rdfs:subClassOf :Money .
            """;
    private static final Map<String, String> TOKENS = Map.of("access.mode", "tokens", "cluster.plain", "true");

    @TempDir
    Path folder;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private @Nullable GossipingNodes nodes;
    private @Nullable String operatorToken;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    GossipingNodes nodes() {
        GossipingNodes known = nodes;
        if (known == null) {
            known = new GossipingNodes(folder);
            nodes = known;
            opened.add(known);
        }
        return known;
    }

    Node node(String id, String... seeds) {
        Map<String, String> settings = new LinkedHashMap<>(TOKENS);
        settings.put("cluster.seeds", String.join(",", seeds));
        if (seeds.length == 0) {
            operatorToken = bootstrap(id); // a running node would need up to a second to find it
        }
        return nodes().start(id, settings);
    }

    AccessCaller caller(Node node, @Nullable String token) {
        AccessCaller caller = new AccessCaller(node, token);
        opened.add(0, caller);
        return caller;
    }

    /** Gives a node its bootstrap token, before or after it starts. */
    String bootstrap(String id) {
        Token.Created made = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        try {
            TokenInbox.of(folder.resolve(id)).put(made.token());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return made.text().reveal();
    }

    AccessCaller operator(Node node) {
        return caller(node, operatorToken);
    }

    static boolean holds(AccessCaller caller) {
        try {
            caller.members();
            return true;
        } catch (Unauthorized e) {
            return false;
        }
    }

    static void assertDenied(Unauthorized.Reason reason, Runnable call) {
        assertThat(catchThrowable(call::run))
                .isInstanceOfSatisfying(
                        Unauthorized.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }
}
