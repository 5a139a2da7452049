// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.reference;

import static io.tagbahn.cli.reference.Markdown.code;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;

/** The runbook: one entry for each alert, from the annotations of its rule. */
public final class AlertsPage {

    private static final Pattern LABEL = Pattern.compile("\\{\\{ \\$labels\\.(\\w+) }}");

    record Rules(List<Group> groups) {}

    record Group(String name, List<Rule> rules) {}

    record Rule(String alert, Map<String, String> labels, Map<String, String> annotations) {}

    private AlertsPage() {}

    /** Fails if a rule lacks an annotation, or does not link to its entry. */
    public static String of(String rulesFile) {
        Markdown page = new Markdown().add("""
                # Alerts

                These are the rules of `alerts.yaml`; [Monitoring](../guides/monitoring.md#alerts) shows how to load them. Page someone for a
                critical alert, and send a warning to a ticket queue. Words in capitals stand for the alert's labels. Run commands that read logs
                on the machine that the alert names, or use `kubectl logs`.
                """);
        Gson gson = new Gson();
        Object document = new Yaml().load(rulesFile);
        for (Group group : gson.fromJson(gson.toJsonTree(document), Rules.class).groups()) {
            page.add("## Alerts for " + group.name().replace("tagbahn-", ""));
            group.rules().forEach(rule -> add(page, rule));
        }
        return page.toString();
    }

    private static void add(Markdown page, Rule rule) {
        Map<String, String> annotations = rule.annotations();
        assertThat(annotations)
                .as("the annotations of %s", rule.alert())
                .containsKeys("summary", "command", "description")
                .containsEntry(
                        "runbook_url",
                        "docs/reference/alerts.md#" + rule.alert().toLowerCase(Locale.ROOT));
        page.add("### " + rule.alert())
                .add(withPlaceholders(requireNonNull(annotations.get("summary"))))
                .add("- **Severity:** " + rule.labels().get("severity")
                        + "\n- **First command:** " + code(withPlaceholders(requireNonNull(annotations.get("command"))))
                        + "\n- **Usual causes:** " + annotations.get("description"));
    }

    private static String withPlaceholders(String template) {
        return LABEL.matcher(template).replaceAll(label -> label.group(1).toUpperCase(Locale.ROOT));
    }
}
