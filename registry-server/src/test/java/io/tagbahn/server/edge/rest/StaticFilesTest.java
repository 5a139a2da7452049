// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.model.CallContext;
import io.tagbahn.server.edge.http.HttpCall;
import io.tagbahn.server.edge.http.HttpReply;
import io.tagbahn.server.edge.http.RequestTarget;
import io.tagbahn.server.edge.http.Router;
import io.tagbahn.server.edge.http.WebRequest;
import io.tagbahn.server.edge.http.WebResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StaticFilesTest {

    private final Router routes =
            new Router(StaticFiles.in("/io/tagbahn/server/edge/rest/pages/").routes(), List.of(), route -> route);

    private WebResponse get(String path, Map<String, String> headers) {
        Router.Found.At at = (Router.Found.At) routes.find("GET", RequestTarget.parse(path));
        WebRequest request = new WebRequest("GET", path, Map.of(), headers, ByteBuffer.allocate(0), CallContext.NONE);
        HttpReply reply = at.route()
                .handler()
                .run(new HttpCall(request, at.names(), Optional.empty()))
                .toCompletableFuture()
                .join();
        return ((HttpReply.Complete) reply).response().get();
    }

    private static String text(WebResponse response) {
        return StandardCharsets.UTF_8.decode(response.body().duplicate()).toString();
    }

    @Test
    void indexIsServedAtTheRootWithoutARedirect() {
        for (String path : List.of("/", "/ui/", "/ui/index.html")) {
            WebResponse page = get(path, Map.of());
            assertThat(page.status()).isEqualTo(200);
            assertThat(page.contentType()).isEqualTo("text/html; charset=utf-8");
            assertThat(text(page)).contains("/ui/app.js");
            assertThat(page.headers().get("content-security-policy"))
                    .contains("default-src 'none'")
                    .doesNotContain("unsafe");
        }
    }

    @Test
    void filesHaveContentTypesAndSupportConditionalRequests() {
        WebResponse script = get("/ui/app.js", Map.of());
        assertThat(script.contentType()).isEqualTo("text/javascript; charset=utf-8");
        String tag = String.valueOf(script.headers().get("etag"));
        assertThat(get("/ui/app.js", Map.of("if-none-match", tag)).status()).isEqualTo(304);
        assertThat(get("/ui/app.js", Map.of("if-none-match", "\"other\"")).status())
                .isEqualTo(200);
        assertThat(get("/ui/index.html", Map.of("if-none-match", tag)).status()).isEqualTo(200);
    }

    @Test
    void onlyListedFilesAreServed() {
        for (String path : List.of("/ui/files.txt", "/ui/../openapi.json", "/ui/%2e%2e/openapi.json", "/ui", "/ui/x")) {
            assertThat(routes.find("GET", RequestTarget.parse(path))).as(path).isEqualTo(new Router.Found.NoSuchPath());
        }
    }
}
