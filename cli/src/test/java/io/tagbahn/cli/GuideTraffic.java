// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.RegistryClientConfig;
import io.tagbahn.client.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the README's checkout calling while a guide's examples run.
 *
 * <p>The services {@code cards} and {@code wallet} that the guide registers become the checkout's providers: each gets a
 * server, and the description of acme or globex with the concept that the guide gives it. A guide that registers neither with
 * the operator's token gets a {@code cards} after its first example.
 */
final class GuideTraffic implements PageExamples.Observer, AutoCloseable {

    /** Each function takes a service's name and optionally a concept, and prints the path of the service's description. */
    private static final String FUNCTIONS = """
            describe() {
              local provider=globex
              [ "$1" != cards ] || provider=acme
              sed "s/card-payment/${2:-card-payment}/" "$TMPDIR/work/examples/payments/$provider.ttl" > "$TMPDIR/$1.ttl"
              echo "$TMPDIR/$1.ttl"
            }
            describe_as_tags() { tagbahn to-tags `describe "$@"` > "$TMPDIR/$1.tags"; echo "$TMPDIR/$1.tags"; }
            """;

    private static final String REFUSAL = "nothing was changed";

    private static final String TAXONOMY = "tagbahn ontology put \"$TMPDIR/work/examples/shop/shop.yaml\"\n";

    private static final String CARDS =
            "tagbahn register --name cards --address 127.0.0.1:9009 > \"$TMPDIR/cards.log\" 2>&1 &\n";

    private static final Pattern FIRST_EXAMPLE = Pattern.compile("(?ms)^```sh\\n(.*?)^```$");

    private static final Pattern REGISTER = Pattern.compile("tagbahn register (?!.*--token-file)"
            + "(?=.*--name (cards|wallet) )(?=.*--address (\\S+))(?=(?:.*--concept (\\S+))?)");

    private static final Pattern EXAMPLE_SERVICE = Pattern.compile("service\\.py\" \\S+ \"\\$@\"");

    private @Nullable TestingCheckout checkout;

    private GuideTraffic() {}

    /** Runs a guide's examples below an empty folder, and reports each one that fails or during which a call is lost. */
    static void verify(Path page, Path folder) throws IOException {
        Files.writeString(folder.resolve("provider.py"), TestingCheckout.PROVIDER);
        try (GuideTraffic traffic = new GuideTraffic()) {
            PageExamples.of(page, withProviders(Files.readString(page))).verify(folder, traffic);
            assertThat(traffic.checkout).as("the checkout of %s", page).isNotNull();
        }
    }

    private static String withProviders(String markdown) {
        boolean hasProviders = REGISTER.matcher(markdown).find()
                || EXAMPLE_SERVICE.matcher(markdown).find();
        String prepared = FIRST_EXAMPLE
                .matcher(markdown)
                .replaceFirst(block -> Matcher.quoteReplacement(
                        "```sh\n" + FUNCTIONS + block.group(1) + TAXONOMY + (hasProviders ? "" : CARDS) + "```"))
                // Imaginary hosts move to this machine. The port is written once in full, so that it is replaced.
                .replaceAll("10\\.0\\.0\\.([^:\\s]+):8080", "127.0.0.$1:9008")
                .concat("127.0.0.1:9008")
                // The test stops the guide's processes itself, after the checkout.
                .replace("kill $(jobs -p)", "true");
        String registered = REGISTER.matcher(prepared)
                .replaceAll(line -> Matcher.quoteReplacement(
                        described(line.group(1), line.group(2), requireNonNullElse(line.group(3), ""))));
        return EXAMPLE_SERVICE.matcher(registered).replaceAll("$0 \"\\$(describe_as_tags \"\\$1\")\"");
    }

    /** Returns the start of a command line that starts a server and then registers it with a description. */
    private static String described(String name, String address, String concept) {
        return "python3 \"$TMPDIR/provider.py\" %s %s > /dev/null 2>&1 & ".formatted(name, address)
                + "tagbahn register --description \"$(describe %s %s)\" ".formatted(name, concept);
    }

    @Override
    public List<String> afterExample(String commands, String registries, String token) {
        if (checkout == null && commands.contains("\"$(describe")) {
            RegistryClientConfig config = TestClients.config().withRegistries(registries);
            checkout = new TestingCheckout(token.isEmpty() ? config : config.withToken(token));
        }
        if (checkout == null) {
            return List.of();
        }
        checkout.awaitCalls();
        List<String> lost = checkout.takeLost();
        return lost.isEmpty() ? List.of() : List.of("lost " + lost.size() + " calls, the first with " + lost.get(0));
    }

    /** The providers and the checkout add lines to the output, but must not change what {@code --if-safe} decides. */
    @Override
    public boolean accepts(String shown, String printed) {
        return shown.contains(REFUSAL) == printed.contains(REFUSAL);
    }

    @Override
    public void close() {
        if (checkout != null) {
            checkout.close();
        }
    }
}
