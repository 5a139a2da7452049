// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.cli.TestingRun.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An import keeps its copies of what it cannot read. Each run is a new importer, which remembers nothing. */
@Tag("extended")
final class ImportKeepsCopiesTest extends ImportFixture {

    @Test
    void servicesThatConsulMayHideFromAnImportWithoutATokenAreKept() {
        consulHas(entry("a", 81, "passing"), entry("gone", 82, "passing"));
        responses.put(CATALOG, "{\"web\": [], \"vault\": []}");
        responses.put(
                "/v1/health/service/vault", "[" + entry("hidden", 83, "passing").replace("web", "vault") + "]");
        importFrom("consul");
        consulHas(entry("a", 81, "passing"));
        headers.put(CATALOG, "X-Consul-Default-ACL-Policy=deny");

        Outcome anonymous = importFrom("consul");

        assertThat(anonymous.out()).isEqualTo("deleted gone@10-0-0-1\n");
        assertThat(anonymous.err()).contains("--credentials-file", "--allow-filtered", "1 kept");
        assertThat(anonymous.exitCode()).isEqualTo(2);
        assertThat(new TestingRun()
                        .with("TAGBAHN_IMPORT_CREDENTIALS", "secret")
                        .run(arguments("consul"))
                        .out())
                .isEqualTo("deleted hidden@10-0-0-1\n");
    }

    @Test
    void consulEntryThatBecomesUnreadableKeepsItsCopyAndFollowsItsHealth() {
        consulHas(entry("a", 81, "passing"), entry("b", 82, "passing"), entry("gone", 83, "passing"));
        importFrom("consul");

        consulHas(entry("a", 81, "passing"), entry("b", 70_000, "passing"));
        assertThat(importFrom("consul").out()).isEqualTo("deleted gone@10-0-0-1\n");
        consulHas(entry("a", 81, "passing"), entry("b", 70_000, "critical"));
        importFrom("consul");
        assertThat(discover("web")).doesNotContain("10.0.0.1:82");
        consulHas(entry("b", 70_000, "passing"));
        assertThat(importFrom("consul").exitCode()).isEqualTo(2);
        assertThat(discover("web")).contains("10.0.0.1:82").doesNotContain("10.0.0.1:81");
    }

    @Test
    void eurekaEntryThatBecomesUnreadableKeepsItsCopy() {
        eurekaHas("unreadable UP", "readable UP");
        importFrom("eureka");
        responses.computeIfPresent(APPS, (path, body) -> body.replaceFirst(": 80,", ": 70000,"));

        Outcome outcome = importFrom("eureka");

        assertThat(outcome.out()).isEmpty();
        assertThat(outcome.err()).contains("skipped SHOP 'unreadable'");
        assertThat(discover("shop")).contains("shop/unreadable");
    }
}
