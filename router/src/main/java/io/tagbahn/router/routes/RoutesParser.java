// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.routes;

import io.tagbahn.client.calls.CallTarget;
import io.tagbahn.client.internal.calls.DeclaredSelection;
import io.tagbahn.model.InstanceQuery;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.MatchMode;
import io.tagbahn.model.Rank;
import io.tagbahn.router.Destination;
import io.tagbahn.router.RateLimit;
import io.tagbahn.router.RateLimiter;
import io.tagbahn.router.Targets;
import io.tagbahn.semantics.SparqlSelector;
import io.tagbahn.semantics.internal.limits.Jena;
import io.tagbahn.text.BadTextFile;
import io.tagbahn.text.TextFile;
import io.tagbahn.text.yaml.YamlFormat;
import io.tagbahn.text.yaml.YamlValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses a routes file. */
final class RoutesParser {

    static final int ROUTES_MAX = 256;

    /** Each copy holds all facts of a namespace, and runs a reasoner over them. */
    static final int COPIES_MAX = 16;

    private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);
    private static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    private static final Pattern HOST = Pattern.compile("\\*|(\\*\\.)?[a-z0-9_][a-z0-9_.-]*|\\[[0-9a-f:.]+]");
    private static final Pattern PREFIX = Pattern.compile("/[!-~&&[^?#*]]*");
    private static final Pattern TEMPLATE = Pattern.compile("\\{[^{}]++}");

    /** Other routers' parameters and regular expressions, which are also valid as literal paths. */
    private static final Pattern LIKE_A_PATTERN = Pattern.compile("/:[A-Za-z_]|[<\\[|^\\\\]|\\.\\+|\\$$");

    private static final String FROM_REQUEST = DeclaredSelection.FROM_REQUEST;
    private static final List<String> KINDS = List.of("service", "tag", "concept", "statement", "query", "sparql");

    private final RateLimit defaultLimit;
    private final LongSupplier nanos;
    private final Function<String, byte[]> documents;

    /** @param documents reads a query or a rules file, or throws {@link InvalidArgument} */
    RoutesParser(RateLimit defaultLimit, LongSupplier nanos, Function<String, byte[]> documents) {
        this.documents = documents;
        this.defaultLimit = defaultLimit;
        this.nanos = nanos;
    }

    /** @param warnings receives the likely mistakes of a valid file */
    List<Route> parse(TextFile file, Consumer<String> warnings) throws BadTextFile {
        YamlValue document = YamlValue.parse(file, YamlFormat.ROUTES);
        YamlValue rules = document.fields("routes").get("routes");
        if (rules.isAbsent()) {
            throw rules.error("a list is required; write 'routes: []' for none");
        }
        if (rules.items().size() > ROUTES_MAX) {
            throw rules.error("at most " + ROUTES_MAX + " are allowed, got "
                    + rules.items().size());
        }
        List<Route> routes = new ArrayList<>();
        for (YamlValue rule : rules.items()) {
            routes.add(route(rule));
        }
        long copies = routes.stream()
                .flatMap(route -> route.destination().copyKey().stream())
                .distinct()
                .count();
        if (copies > COPIES_MAX) {
            throw rules.error(
                    "at most " + COPIES_MAX + " combinations of a reasoner and a namespace are allowed, got " + copies);
        }
        document.warnings().forEach(warnings);
        return List.copyOf(routes);
    }

    private Route route(YamlValue rule) throws BadTextFile {
        YamlValue.Fields fields = rule.fields(
                "match", "to", "strip-prefix", "timeout", "idempotent", "rate-limit", "target-rate-limit", "rows");
        YamlValue.Fields match = fields.get("match").fields("host", "prefix");
        for (String key : List.of("host", "prefix")) {
            if (match.isEmpty(key)) {
                match.get(key).warn("has no value, so it matches every request; give it one, or remove it");
            }
        }
        String host = match.has("host") ? host(match.get("host")) : "";
        String prefix = match.has("prefix") ? prefix(match.get("prefix")) : "";
        Destination destination = destination(fields.get("to"), host + prefix);
        return new Route(
                host,
                prefix,
                destination,
                fields.has("strip-prefix") && fields.get("strip-prefix").bool(),
                fields.has("timeout") ? Optional.of(timeout(fields.get("timeout"))) : Optional.empty(),
                fields.has("idempotent") && fields.get("idempotent").bool(),
                limiter(fields.get("rate-limit"), fields.get("target-rate-limit")),
                rows(fields, destination));
    }

    private static Route.Rows rows(YamlValue.Fields fields, Destination destination) throws BadTextFile {
        YamlValue value = fields.get("rows");
        if (fields.isEmpty("rows")) {
            throw value.error("has no value; give it header or body, or remove it");
        } else if (value.isAbsent()) {
            return Route.Rows.HIDDEN;
        } else if (destination
                .selection()
                .filter(selection -> selection.query() instanceof SparqlSelector)
                .isEmpty()) {
            throw value.error("applies only to a route with sparql; remove it");
        }
        Route.Rows rows = switch (value.text().strip().toLowerCase(Locale.ROOT)) {
            case "header" -> Route.Rows.HEADER;
            case "body" -> Route.Rows.BODY;
            default -> throw value.error("must be header or body, got '" + value.text() + "'");
        };
        for (String key : List.of("strip-prefix", "idempotent")) {
            if (rows == Route.Rows.BODY && fields.has(key)) {
                throw fields.get(key).error("does not apply to rows: body, which calls no instance; remove it");
            }
        }
        return rows;
    }

    private static String host(YamlValue value) throws BadTextFile {
        String host = value.text().strip().toLowerCase(Locale.ROOT);
        if (!HOST.matcher(host).matches()) {
            throw value.error("'" + value.text() + "' must be a host name without a scheme or port, such as"
                    + " shop.example or *.shop.example");
        }
        return host.equals("*") ? "" : withoutTrailing('.', host);
    }

    private static String prefix(YamlValue value) throws BadTextFile {
        String prefix = value.text().strip();
        if (!PREFIX.matcher(prefix).matches()) {
            throw value.error(
                    "'" + prefix + "' must be a percent-encoded path without a query or wildcard, such as /pay");
        }
        Matcher template = TEMPLATE.matcher(prefix);
        if (template.find()) {
            throw value.error("'" + prefix + "' has a parameter, but " + literalPrefix(prefix, template.start()));
        }
        Matcher pattern = LIKE_A_PATTERN.matcher(prefix);
        if (pattern.find()) {
            value.warn("'" + prefix + "' looks like a pattern, but " + literalPrefix(prefix, pattern.start()));
        }
        return withoutTrailing('/', prefix);
    }

    private static String literalPrefix(String prefix, int patternStart) {
        return "a prefix is literal text; '" + prefix.substring(0, Math.max(1, prefix.lastIndexOf('/', patternStart)))
                + "' matches every path below it";
    }

    private static String withoutTrailing(char last, String text) {
        return text.charAt(text.length() - 1) == last ? text.substring(0, text.length() - 1) : text;
    }

    private static Duration timeout(YamlValue value) throws BadTextFile {
        Duration timeout = value.duration();
        if (timeout.compareTo(TIMEOUT_MIN) < 0 || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw value.error("must be between 1ms and 1h, got " + value.text());
        }
        return timeout;
    }

    private Optional<RateLimiter> limiter(YamlValue perCaller, YamlValue total) throws BadTextFile {
        if (perCaller.isAbsent() && total.isAbsent()) {
            return Optional.empty();
        }
        RateLimit limit = new RateLimit(
                perCaller.isAbsent() ? defaultLimit.perCaller() : perCaller.integer(0, RateLimit.MAX),
                total.isAbsent() ? defaultLimit.total() : total.integer(0, RateLimit.MAX));
        return Optional.of(new RateLimiter(limit, nanos));
    }

    private Destination destination(YamlValue to, String place) throws BadTextFile {
        YamlValue.Fields fields = to.fields(
                Stream.concat(KINDS.stream(), Stream.of("namespace", "reasoner", "bind", FROM_REQUEST, "ties"))
                        .toArray(String[]::new));
        List<String> given = KINDS.stream().filter(fields::has).toList();
        if (given.size() != 1) {
            throw to.error("needs exactly one of " + String.join(", ", KINDS) + ", as in 'to: {service: orders}'");
        }
        String kind = given.get(0);
        fields.get(kind).warnIfSeveral();
        Optional<DeclaredSelection> selection = selection(kind, fields).map(declared -> declared.at(place));
        CallTarget target = selection.isPresent() ? selection.get().target() : target(kind, fields.get(kind));
        YamlValue namespace = fields.get("namespace");
        if (fields.isEmpty("namespace")) {
            throw namespace.error("has no value; give it one, or remove it to use the router's namespace");
        }
        try {
            return new Destination(
                    fields.has("namespace")
                            ? target.inNamespace(namespace.text().strip())
                            : target,
                    selection);
        } catch (InvalidArgument e) {
            throw namespace.error(e.reason());
        }
    }

    private Optional<DeclaredSelection> selection(String kind, YamlValue.Fields fields) throws BadTextFile {
        YamlValue reasoner = fields.get("reasoner");
        if (fields.isEmpty("reasoner")) {
            throw reasoner.error("has no value; give it rdfs, owl or a rules file, or remove it");
        }
        boolean isQuery = kind.equals("sparql");
        for (String key : List.of("bind", FROM_REQUEST, "ties")) {
            if (!isQuery && fields.has(key)) {
                throw fields.get(key).error("applies only to sparql, not to " + kind);
            }
        }
        if (fields.isEmpty("ties")) {
            throw fields.get("ties").error("has no value; give it true or false, or remove it");
        }
        boolean withTies = fields.has("ties") && fields.get("ties").bool();
        if (!isQuery && reasoner.isAbsent()) {
            return Optional.empty();
        }
        if (!isQuery && !kind.equals("concept") && !kind.equals("statement")) {
            throw reasoner.error("applies only to concept, statement and sparql, not to " + kind);
        }
        Map<String, String> values = new HashMap<>();
        for (Map.Entry<String, YamlValue> value : fields.get("bind").entries().entrySet()) {
            values.put(value.getKey(), value.getValue().text());
        }
        YamlValue requested = fields.get(FROM_REQUEST);
        if (fields.isEmpty(FROM_REQUEST)) {
            throw requested.error(
                    "has no value; give it variables and their kinds, as in {party: number}, or remove it");
        }
        Map<String, String> kinds = new LinkedHashMap<>();
        for (Map.Entry<String, YamlValue> each : requested.entries().entrySet()) {
            if (each.getValue().isAbsent() || each.getValue().isMapping()) {
                throw each.getValue().error("needs a kind, such as number; write a prefix in quotes, as in \":\"");
            }
            kinds.put(each.getKey(), each.getValue().text());
        }
        String question = fields.get(kind).text().strip();
        String rules = reasoner.isAbsent()
                ? DeclaredSelection.REASONER_DEFAULT
                : reasoner.text().strip();
        if (!kinds.isEmpty()) {
            Jena.startOffline(); // Jena would otherwise keep the values of 10,000 requests
        }
        try {
            return Optional.of(
                    isQuery
                            ? DeclaredSelection.sparql(question, values, kinds, withTies, rules, documents)
                            : DeclaredSelection.concept(question, rules, documents));
        } catch (InvalidArgument e) {
            YamlValue variable = requested.entries().get(e.field().replace(FROM_REQUEST + ".", ""));
            throw (e.field().startsWith(FROM_REQUEST + ".") && variable != null
                            ? variable
                            : fields.get(fields.has(e.field()) ? e.field() : kind))
                    .error(e.reason());
        }
    }

    private static CallTarget target(String kind, YamlValue value) throws BadTextFile {
        try {
            return switch (kind) {
                case "service" -> Targets.service(value.text().strip());
                case "tag" -> Targets.tag(value.text().strip());
                case "concept" -> Targets.concept(value.text().strip());
                case "statement" -> Targets.statement(value.text().strip());
                default -> query(value);
            };
        } catch (InvalidArgument e) {
            throw value.error(value.isMapping() ? String.valueOf(e.getMessage()) : e.reason());
        }
    }

    private static CallTarget query(YamlValue value) throws BadTextFile {
        YamlValue.Fields fields =
                value.fields("all", "any", "not", "prefer", "where", "mode", "rank", "substitutes", "limit");
        var query = InstanceQuery.builder()
                .all(terms(fields.get("all")))
                .any(terms(fields.get("any")))
                .not(terms(fields.get("not")))
                .prefer(terms(fields.get("prefer")))
                .mode(fields.has("mode") ? MatchMode.parse(fields.get("mode").text()) : MatchMode.SPECIALISE)
                .rank(fields.has("rank") ? Rank.parse(fields.get("rank").text()) : Rank.DEFAULT)
                .substitutes(
                        fields.has("substitutes") && fields.get("substitutes").bool())
                .limit(
                        fields.has("limit")
                                ? fields.get("limit").integer(1, InstanceQuery.LIMIT_MAX)
                                : InstanceQuery.LIMIT_DEFAULT);
        for (Map.Entry<String, YamlValue> condition :
                fields.get("where").entries().entrySet()) {
            condition.getValue().warnIfSeveral();
            query.where(condition.getKey(), condition.getValue().text());
        }
        return CallTarget.query(query.build());
    }

    private static List<String> terms(YamlValue list) throws BadTextFile {
        List<String> terms = new ArrayList<>();
        for (YamlValue term : list.names()) {
            terms.add(term.text().strip());
        }
        return terms;
    }
}
