// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.text.yaml;

import io.tagbahn.annotation.Internal;
import io.tagbahn.text.BadTextFile;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A kind of YAML file that Tagbahn reads. It also recognises the files that users give in its place.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
public enum YamlFormat {
    TAXONOMY("a taxonomy", "tagbahn ontology put FILE", 1_000_000, "concepts"),
    INSTANCES("a list of instances", "tagbahn apply -f FILE", 1_000_000, "instances"),
    ROUTES("a routes file", "tagbahn route --routes FILE", 100_000, "routes"),
    TOPOLOGY("a topology", "tagbahn plan FILE", 100_000, "entry", "nodes");

    private static final Pattern CONSUL_HCL = Pattern.compile("(?m)^services?+[ \\t]*+(=[ \\t]*+)?+[{\\[]");

    private static final String CONSUL = "a Consul service definition";
    private static final String CONSUL_FIX =
            "register it through Consul's API on a node, or copy a running Consul with 'tagbahn import'";

    private final String title;
    private final String command;
    private final int aliasedValuesMax;
    private final List<String> keys;

    /** @param keys top-level keys that no other format has */
    YamlFormat(String title, String command, int aliasedValuesMax, String... keys) {
        this.title = title;
        this.command = command;
        this.aliasedValuesMax = aliasedValuesMax;
        this.keys = List.of(keys);
    }

    /** Returns how many values aliases may add to a document. This stops a small file from expanding exponentially. */
    int aliasedValuesMax() {
        return aliasedValuesMax;
    }

    /** Returns what a document is and what to do with it, if it is plainly not of this format. */
    Optional<String> mismatch(YamlValue root) throws BadTextFile {
        if (root.isList() && !root.items().isEmpty()) {
            return mismatchOfItem(root.items().get(0));
        }
        if (hasKeyOf(root)) {
            return Optional.empty();
        }
        if (has(root, "apiVersion") && has(root, "kind")) {
            return other("a Kubernetes manifest", "give it to kubectl");
        }
        Optional<YamlFormat> own =
                Arrays.stream(values()).filter(format -> format.hasKeyOf(root)).findFirst();
        if (own.isPresent()) {
            return other(own.get().title, "use '" + own.get().command + "'");
        }
        if (isCompose(root)) {
            return other(
                    "a Compose file",
                    "run it with 'docker compose'. 'tagbahn plan' writes such a file from a topology, which has"
                            + " 'entry', 'services' and 'nodes'; see 'tagbahn help plan'");
        }
        if (has(root.field("service"), "name")
                || root.field("services").items().stream().anyMatch(each -> has(each, "name") && !has(each, "image"))) {
            return other(CONSUL, CONSUL_FIX);
        }
        if (has(root.field("instance"), "app") || has(root.field("applications"), "application")) {
            return other("a Eureka document", "copy a running Eureka with 'tagbahn import'");
        }
        if (has(root.field("http"), "routers")) {
            return other("a Traefik configuration", "write its rules under 'routes'; see 'tagbahn help route'");
        }
        return mismatchOfItem(root);
    }

    /** Recognises what belongs into a list, or is one item of another product's list. */
    private Optional<String> mismatchOfItem(YamlValue item) {
        if (has(item, "service") && has(item, "host")) {
            return other("a registration", "list it under 'instances:', and use '" + INSTANCES.command + "'");
        }
        if (has(item, "to")) {
            return other("a rule of the router", "list it under 'routes:', and use '" + ROUTES.command + "'");
        }
        boolean isConsul = (has(item, "name") && (has(item, "port") || has(item, "address")))
                || (has(item, "node") && has(item, "serviceName"));
        return isConsul ? other(CONSUL, CONSUL_FIX) : Optional.empty();
    }

    /** Does the same for text that is not a YAML mapping. */
    Optional<String> mismatch(String text) {
        return CONSUL_HCL.matcher(text).find() ? other(CONSUL + " in HCL", CONSUL_FIX) : Optional.empty();
    }

    private Optional<String> other(String found, String fix) {
        return Optional.of("this is " + found + ", not " + title + "; " + fix);
    }

    private boolean hasKeyOf(YamlValue root) {
        return keys.stream().anyMatch(key -> has(root, key));
    }

    /** A topology's services have images too, but each also has a {@code port}. */
    private static boolean isCompose(YamlValue root) throws BadTextFile {
        YamlValue services = root.field("services");
        return services.isMapping()
                && services.entries().values().stream().anyMatch(each -> has(each, "image") || has(each, "build"))
                && services.entries().values().stream().noneMatch(each -> has(each, "port"));
    }

    private static boolean has(YamlValue mapping, String key) {
        return !mapping.field(key).isAbsent();
    }
}
