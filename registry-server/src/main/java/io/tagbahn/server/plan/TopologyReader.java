// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.plan;

import io.tagbahn.server.plan.Topology.Machine;
import io.tagbahn.server.plan.Topology.Service;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.Suggestions;
import io.tagbahn.text.yaml.YamlValue;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads and checks a topology file. */
final class TopologyReader {

    private static final int SERVICES_MAX = 50;
    private static final int NODES_MAX = 25;
    private static final int REPLICAS_MAX = 100;

    /** The registrations travel in one environment variable, which Linux limits to 128 KiB. */
    private static final int COPIES_MAX = 200;

    private static final int PLACE_BYTES_MAX = 63;
    private static final int ENVIRONMENT_CHARS_MAX = 16 * 1024;

    /** A name becomes part of a host name and of an environment variable's name. */
    private static final Pattern NAME = Pattern.compile("[a-z]([a-z0-9-]{0,28}[a-z0-9])?");

    private static final Pattern HOSTNAME = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9._-]{0,62}[A-Za-z0-9])?\\.?");
    private static final Pattern IMAGE = Pattern.compile("(?=.{1,255}$)(\\$\\{[ -|~]*+}|[!-~])++");
    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]*");

    private final Map<String, YamlValue> declared;
    private final String entry;
    private int environmentChars;

    private TopologyReader(Map<String, YamlValue> declared, YamlValue entry) throws BadTextFile {
        this.declared = declared;
        this.entry = reference(entry);
    }

    static Topology read(YamlValue document) throws BadTextFile {
        YamlValue.Fields fields = document.fields("entry", "services", "nodes");
        Map<String, YamlValue> declared = fields.get("services").entries();
        checkCount(fields.get("services"), declared.size(), SERVICES_MAX);
        TopologyReader reader = new TopologyReader(declared, fields.get("entry"));
        Map<String, Service> services = new LinkedHashMap<>();
        for (Map.Entry<String, YamlValue> each : declared.entrySet()) {
            services.put(each.getKey(), reader.service(each.getKey(), each.getValue()));
        }
        List<Machine> machines = machines(fields.get("nodes"));
        reader.checkCopies(services.values(), machines, fields.get("nodes"));
        return new Topology(reader.entry, Collections.unmodifiableMap(services), machines);
    }

    private static void checkCount(YamlValue list, int count, int max) throws BadTextFile {
        if (count < 1 || count > max) {
            throw list.error("list from 1 to " + max + " of them, not " + count);
        }
    }

    private String reference(YamlValue value) throws BadTextFile {
        String name = value.text().strip();
        if (!declared.containsKey(name)) {
            throw value.error("there is no service '" + name + "'; "
                    + Suggestions.nearest(name, declared.keySet())
                            .map(nearest -> "did you mean '" + nearest + "'?")
                            .orElse("add it under 'services'"));
        }
        return name;
    }

    private Service service(String name, YamlValue value) throws BadTextFile {
        if (!NAME.matcher(name).matches()) {
            throw value.error(
                    "a service's name becomes a host name; use up to 30 lower-case letters, digits and inner hyphens, and start with a letter");
        }
        if (name.equals(StackFile.OWN_PREFIX) || name.startsWith(StackFile.OWN_PREFIX + "-")) {
            throw value.error("names that start with '" + StackFile.OWN_PREFIX
                    + "' are reserved for the registry and the routers");
        }
        YamlValue.Fields fields =
                value.fields("image", "port", "replicas", "calls", "shared", "protocol", "environment");
        if (fields.get("calls").items().size() > SERVICES_MAX) {
            throw fields.get("calls").error("list at most " + SERVICES_MAX + " services");
        }
        Set<String> calls = new LinkedHashSet<>();
        for (YamlValue call : fields.get("calls").names()) {
            calls.add(reference(call));
        }
        boolean shared = fields.has("shared") && fields.get("shared").bool();
        return new Service(
                name,
                matching(fields.get("image"), IMAGE, "an image name, such as shop/auth:1.2"),
                fields.get("port").integer(1, 65_535),
                fields.has("replicas") ? fields.get("replicas").integer(1, REPLICAS_MAX) : 1,
                List.copyOf(calls),
                shared,
                isHttp(fields.get("protocol"), shared, name.equals(entry)),
                environment(fields.get("environment")));
    }

    private static boolean isHttp(YamlValue protocol, boolean shared, boolean isEntry) throws BadTextFile {
        if (protocol.isAbsent()) {
            return Service.isHttpByDefault(shared, isEntry);
        }
        String name = protocol.text().strip();
        if (name.equalsIgnoreCase("http")) {
            return true;
        }
        if (!name.equalsIgnoreCase("tcp")) {
            throw protocol.error("must be http or tcp, got '" + name + "'");
        }
        if (isEntry) {
            throw protocol.error("the entry service must speak http, because the routers forward requests to it");
        }
        return false;
    }

    /** Reads either of Compose's forms: a mapping, or a list of {@code NAME=value}. */
    private Map<String, String> environment(YamlValue value) throws BadTextFile {
        Map<String, String> environment = new LinkedHashMap<>();
        if (value.isList()) {
            for (YamlValue item : value.items()) {
                String[] parts = item.text().split("=", 2);
                addVariable(environment, parts[0], parts.length == 1 ? inherited(parts[0], item) : parts[1], item);
            }
        } else {
            for (Map.Entry<String, YamlValue> variable : value.entries().entrySet()) {
                String name = variable.getKey();
                YamlValue text = variable.getValue();
                addVariable(environment, name, text.isAbsent() ? inherited(name, text) : text.text(), text);
            }
        }
        return Collections.unmodifiableMap(environment);
    }

    /** A variable without a value gets the one that it has where the stack is deployed. */
    private static String inherited(String name, YamlValue at) throws BadTextFile {
        if (name.contains(".") || name.contains("-")) {
            throw at.error("'" + name + "' needs a value, because Docker substitutes no name with '.' or '-'");
        }
        return "${" + name + "}";
    }

    private void addVariable(Map<String, String> environment, String name, String text, YamlValue at)
            throws BadTextFile {
        environmentChars += name.length() + text.length();
        if (environmentChars > ENVIRONMENT_CHARS_MAX) {
            throw at.error("the variables of all services must have at most " + ENVIRONMENT_CHARS_MAX
                    + " characters together");
        }
        if (!VARIABLE.matcher(name).matches()) {
            throw at.error("'" + name + "' is not a variable name; use letters, digits and underscores");
        }
        if (text.codePoints().anyMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE)) {
            throw at.error("a variable cannot hold a NUL character or half a surrogate pair");
        }
        if (environment.putIfAbsent(name, text) != null) {
            throw at.error("'" + name + "' is set twice; remove one");
        }
        warnOfVariable(at, text);
    }

    private static void warnOfVariable(YamlValue at, String text) {
        Variables.withoutBraces(text)
                .ifPresent(name ->
                        at.warn("$" + name + " stays text; write ${" + name + "} for Docker to substitute a variable"));
    }

    private static List<Machine> machines(YamlValue nodes) throws BadTextFile {
        checkCount(nodes, nodes.items().size(), NODES_MAX);
        Map<String, Machine> byLabel = new LinkedHashMap<>();
        for (YamlValue node : nodes.items()) {
            YamlValue.Fields fields = node.fields("hostname", "provider", "region", "zone");
            Machine machine = new Machine(
                    matching(
                                    fields.get("hostname"),
                                    HOSTNAME,
                                    "a host name as 'docker node ls' prints it, of at most 64 characters")
                            .replaceFirst("\\.$", ""),
                    place(fields.get("provider")),
                    place(fields.get("region")),
                    place(fields.get("zone")));
            Machine first = byLabel.putIfAbsent(machine.label(), machine);
            if (first != null) {
                throw fields.get("hostname")
                        .error("'" + machine.hostname() + "' repeats '" + first.hostname()
                                + "'; host names must differ in more than case and punctuation");
            }
        }
        return List.copyOf(byLabel.values());
    }

    private static Optional<String> place(YamlValue value) throws BadTextFile {
        String text = value.isAbsent() ? "" : value.text().strip();
        if (text.getBytes(StandardCharsets.UTF_8).length > PLACE_BYTES_MAX
                || text.codePoints()
                        .anyMatch(c -> Character.isISOControl(c) || Character.getType(c) == Character.SURROGATE)) {
            throw value.error("must be one line of at most " + PLACE_BYTES_MAX + " bytes");
        }
        warnOfVariable(value, text);
        return Optional.of(text).filter(name -> !name.isEmpty());
    }

    private static String matching(YamlValue value, Pattern pattern, String expected) throws BadTextFile {
        String text = value.text().strip();
        if (!pattern.matcher(text).matches()) {
            throw value.error("'" + text + "' is not " + expected);
        }
        return text;
    }

    private void checkCopies(Collection<Service> services, List<Machine> machines, YamlValue nodes) throws BadTextFile {
        Map<String, String> owners = new HashMap<>();
        for (Service service : services) {
            for (Machine machine : machines) {
                String other = owners.putIfAbsent(service.nameOn(machine), service.name());
                if (other != null && !other.equals(service.name())) {
                    throw declared.getOrDefault(service.name(), nodes)
                            .error("this service and '" + other + "' would both run as '" + service.nameOn(machine)
                                    + "'; rename one");
                }
            }
        }
        if (owners.size() > COPIES_MAX) {
            throw nodes.error("the stack would have " + owners.size() + " copies of services, and at most " + COPIES_MAX
                    + " are possible; use fewer nodes or services");
        }
    }
}
