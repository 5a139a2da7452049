// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The summary of services over HTTP. */
final class SummaryTest {

    private static void register(TestingWeb web, String id, String service, String more) {
        web.put("/v1/instances/" + id, "{'service':'" + service + "','host':'10.0.0.1','port':80" + more + "}");
    }

    @Test
    void summaryIsSearchedSortedAndPaged(@TempDir Path folder) {
        try (Node node = TestNodes.start(folder)) {
            TestingWeb web = new TestingWeb(node.httpAddress().orElseThrow());
            register(web, "1", "cart", ",'tags':['prod']");
            register(web, "2", "cart", "");
            register(web, "3", "Pay,Pal", "");
            register(web, "4", "payments", "");
            register(web, "5", "payments", ",'status':'draining'");
            register(web, "6", "search", ",'status':'draining'");

            assertThat(summaries(web, "")).containsExactly("search DOWN", "payments PARTIAL", "cart UP", "Pay,Pal UP");
            assertThat(summaries(web, "&sort=-name"))
                    .containsExactly("search DOWN", "payments PARTIAL", "Pay,Pal UP", "cart UP");
            assertThat(summaries(web, "&sort=instances&search=AY")).containsExactly("payments PARTIAL", "Pay,Pal UP");
            JsonNode page = web.get("/v1/summary?search=pay&limit=1").json();
            assertThat(page.get("total").asInt()).isEqualTo(2);
            assertThat(page.get("counts"))
                    .hasToString("{\"instances\":3,\"up\":2,\"failing\":0,\"draining\":1,\"outOfService\":0}");
            for (String bad : List.of(
                    "sort=size", "limit=0", "limit=10001", "cursor=MSwy", "cursor=*", "search=" + "x".repeat(256))) {
                assertThat(web.get("/v1/summary?" + bad).json().get("field").asString())
                        .isEqualTo(bad.split("=", 2)[0]);
            }
        }
    }

    /** Reads all services, one per page. */
    private static List<String> summaries(TestingWeb web, String parameters) {
        List<String> services = new ArrayList<>();
        String cursor = "";
        do {
            JsonNode page =
                    web.get("/v1/summary?limit=1&cursor=" + cursor + parameters).json();
            services.add(page.at("/services/0/name").asString() + " "
                    + page.at("/services/0/health").asString());
            cursor = page.path("nextCursor").asString();
        } while (!cursor.isEmpty());
        return services;
    }
}
