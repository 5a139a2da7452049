// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli.command;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tagbahn.cli.console.Environment;
import io.tagbahn.cli.console.ExitCode;
import io.tagbahn.cli.console.JsonOption;
import io.tagbahn.cli.console.Table;
import io.tagbahn.client.RegistryClient;
import io.tagbahn.model.Member;
import io.tagbahn.model.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tagbahn members}. */
@Command(
        name = "members",
        description = {
            "List the cluster's members, as one node sees them.",
            "",
            "Durable changes need a majority of the voters, which include nodes that are down. "
                    + "REPLICAS shows 3->all for a member that uses 3 and asks for all."
        },
        footer = {"", "Example:", "  tagbahn members --json"})
public final class MembersCommand implements Callable<Integer> {

    private final Environment environment;

    @Mixin
    private RegistryOptions registry = new RegistryOptions();

    @Mixin
    private JsonOption json = new JsonOption();

    public MembersCommand(Environment environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        List<Member> members;
        NodeStatus status;
        try (RegistryClient client = registry.connect(environment)) {
            members = client.members();
            status = client.status();
        }
        List<String> voters = status.voters();
        if (json.isEnabled()) {
            JsonArray document = new JsonArray();
            for (Member member : members) {
                JsonObject each = JsonOutput.of(member);
                each.addProperty("voter", voters.isEmpty() ? null : voters.contains(member.id()));
                document.add(each);
            }
            environment.out().json(document);
        } else {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("ID", "ADDRESS", "STATE", "INCARNATION", "ZONE", "RING", "COMMIT", "VOTER", "REPLICAS"));
            members.forEach(member -> rows.add(row(member, voters)));
            Table.print(environment.out(), rows);
        }
        List<String> unlisted = new ArrayList<>(voters);
        members.forEach(member -> unlisted.remove(member.id()));
        if (!unlisted.isEmpty()) {
            environment.printStatus("these voters are not in the member list: " + String.join(", ", unlisted));
        }
        if (!status.hasMajority().orElse(true)) {
            environment.printWarning("node " + status.id()
                    + " reaches no majority of the voters; if it is cut off, the other members may still be running");
        }
        return members.isEmpty() ? ExitCode.NOTHING_FOUND : ExitCode.DONE;
    }

    private static List<String> row(Member member, List<String> voters) {
        String votes = voters.contains(member.id()) ? "yes" : "no";
        String share = member.ringShare().isPresent()
                ? String.format(Locale.ROOT, "%.1f %%", 100 * member.ringShare().getAsDouble())
                : "-";
        return List.of(
                member.id(),
                member.address().toString(),
                member.state().name(),
                Long.toString(member.incarnation()),
                member.locality().zone().orElse("-"),
                share,
                member.commit().orElse("-"),
                voters.isEmpty() ? "-" : votes,
                replicas(member));
    }

    private static String replicas(Member member) {
        String used = member.replicas().orElse("-");
        String requested = member.requestedReplicas().orElse(used);
        return requested.equals(used) ? used : used + "->" + requested;
    }
}
