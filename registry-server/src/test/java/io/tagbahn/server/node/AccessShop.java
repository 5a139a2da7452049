// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.NoPeersAvailable;
import io.tagbahn.model.TokenRule;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.server.access.Token;
import io.tagbahn.server.node.disk.TokenInbox;
import io.tagbahn.thrift.CallContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.thrift.TBase;
import org.apache.thrift.TFieldIdEnum;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/** A node that requires tokens and serves every interface, with a shop whose services registered through several APIs. */
final class AccessShop implements AutoCloseable {

    static final String NS = "https://shop.example/ns#";

    /** No limited token may see this tag, or the concept {@code audited} that follows from it. */
    static final String HIDDEN_TAG = "pci-zone";

    /** Each service has one instance. Its port identifies it on every interface. */
    static final Map<String, String> PORTS = Map.of(
            "cards", "7101", "adyen", "7102", "purse", "7103", "invoices", "7104", "web", "7105", "ledger", "7106");

    private static final String TAXONOMY = """
            ontology: https://shop.example/ns
            concepts:
              money: {}
              payment: {is-a: money, services: [cards, adyen], tags: [wallet]}
              invoice-payment: {is-a: payment}
              invoice-reminder: {is-a: invoice-payment}
              warning: {is-a: invoice-reminder}
              invoice-final-warning: {is-a: warning}
              retired: {is-a: payment}
              audited: {tags: [pci-zone]}
            """;

    /** A response of any interface, with the HTTP status that corresponds to its outcome. */
    record Reply(int status, String text) {

        private static final Pattern PORT = Pattern.compile("\\b71\\d\\d\\b");

        static Reply of(TestingWeb.Answer answer) {
            return new Reply(answer.status(), answer.response().body());
        }

        boolean isDenied() {
            return status == 401 || status == 403;
        }

        List<String> ports() {
            return PORT.matcher(text)
                    .results()
                    .map(MatchResult::group)
                    .distinct()
                    .toList();
        }
    }

    private final Node node;
    private final TestingWeb web;
    private final TestingCaller thrift;
    private final @Nullable TestingDns dns;
    private final Map<TokenKind, String> tokens = new EnumMap<>(TokenKind.class);

    /** @param anonymous the value of {@code access.anonymous} */
    AccessShop(Path folder, String anonymous) throws IOException {
        this(folder, anonymous, Map.of());
    }

    AccessShop(Path folder, String anonymous, Map<String, String> moreSettings) throws IOException {
        Token.Created first = Token.bootstrap(Optional.empty(), Instant.now(), new SecureRandom());
        TokenInbox.of(Files.createDirectories(folder)).put(first.token());
        Map<String, String> settings = new HashMap<>(Map.of(
                "dns.listen", anonymous.equals("read") ? "127.0.0.1:0" : "off",
                "compat.consul", "true",
                "compat.eureka", "true",
                "lease.default", "1h",
                "access.mode", "tokens",
                "access.anonymous", anonymous));
        settings.putAll(moreSettings);
        node = TestNodes.start(folder, settings);
        web = new TestingWeb(node.httpAddress().orElseThrow());
        thrift = new TestingCaller(node.address());
        dns = node.dnsAddress().map(TestingDns::new).orElse(null);
        tokens.put(TokenKind.FULL, first.text().reveal());
        await().until(() -> full().http("GET", "tokens", "").status() == 200
                && full().eureka("GET", "apps", "").status() == 200);
        succeed(full().http("PUT", "ontologies/" + TestingWeb.encoded("https://shop.example/ns"), TAXONOMY));
        for (TokenKind kind : TokenKind.values()) {
            tokens.computeIfAbsent(kind, this::newToken);
        }
        // Consul keeps the order of these tags, and Eureka these VIPs, in the instance's metadata.
        succeed(full().consul(
                        "PUT", "agent/service/register", "{'Name':'cards','Port':7101,'Tags':['pci-zone','eu']}"));
        succeed(full().consul("PUT", "agent/service/register", "{'Name':'ledger','Port':7106}"));
        succeed(full().eureka("POST", "apps/ADYEN", eurekaInstance("adyen", "adyen-1", 7102, "adyen,pci-zone")));
        succeed(full().register("purse-1", "purse", 7103, "'wallet'"));
        succeed(full().register("invoices-1", "invoices", 7104, "'" + NS + "invoice-payment','retired'"));
        succeed(full().register("web-1", "web", 7105, "'pci-zone'"));
        catchUp();
    }

    private String newToken(TokenKind kind) {
        if (kind == TokenKind.NONE || kind == TokenKind.ANONYMOUS) {
            return "";
        } else if (kind == TokenKind.INVALID) {
            return "tgb_aaaaaaaaaa_" + "b".repeat(32);
        } else if (!kind.rules.isEmpty()) {
            return createToken(rules(kind.rules));
        }
        String scopes = (kind == TokenKind.REVOKED ? TokenKind.FULL : kind).scopes.replace(" ", "','");
        JsonNode created = full().send(
                        "POST", "tokens", "{'scopes':['%s'],'limits':{%s}}".formatted(scopes, kind.limits))
                .json();
        if (kind == TokenKind.REVOKED) {
            succeed(full().http("DELETE", "tokens/" + created.findValue("id").asString(), ""));
        }
        return created.get("token").asString();
    }

    String createToken(String request) {
        TestingWeb.Answer created = full().send("POST", "tokens", request);
        succeed(Reply.of(created));
        return created.json().get("token").asString();
    }

    /** Returns the request for a token with these rules, which are separated by semicolons. */
    static String rules(String text) {
        return Stream.of(text.split(";"))
                .map(TokenRule::parse)
                .map(rule -> ("{'scopes':%s,'limits':{'namespaces':%s,'names':%s,'namePrefixes':%s,'tags':%s,"
                                + "'concepts':%s}}")
                        .formatted(
                                array(rule.scopes()),
                                array(rule.namespaces()),
                                array(rule.limits().names()),
                                array(rule.limits().namePrefixes()),
                                array(rule.limits().tags()),
                                array(rule.limits().conceptTexts())))
                .collect(Collectors.joining(",", "{'rules':[", "]}"));
    }

    private static String array(Collection<?> values) {
        return values.stream().map(value -> "'" + value + "'").toList().toString();
    }

    static String eurekaInstance(String app, String id, int port, String vips) {
        return "{'instance':{'app':'%s','instanceId':'%s','hostName':'127.0.0.1','ipAddr':'127.0.0.1','port':%d,"
                        .formatted(app, id, port)
                + "'vipAddress':'%s','dataCenterInfo':{'name':'MyOwn'},'leaseInfo':{'durationInSecs':3600}}}"
                        .formatted(vips);
    }

    static Reply succeed(Reply reply) {
        assertThat(reply.status()).as(reply.text()).isBetween(200, 204);
        return reply;
    }

    /** Returns once Consul's and Eureka's APIs show all earlier writes. */
    void catchUp() {
        succeed(full().consul("GET", "catalog/services?consistent", ""));
    }

    Client full() {
        return as(TokenKind.FULL);
    }

    Client as(TokenKind kind) {
        return withToken(Objects.requireNonNull(tokens.get(kind)));
    }

    Client withToken(String token) {
        return new Client(web, thrift, dns, token, "");
    }

    /** Calls any interface with one token, in one namespace. Either may be empty. Bodies have single quotes. */
    record Client(
            TestingWeb web, TestingCaller thrift, @Nullable TestingDns dns, String token, String namespace) {

        private String scoped(String path) {
            return "/v1/" + path + (namespace.isEmpty() ? "" : (path.contains("?") ? "&ns=" : "?ns=") + namespace);
        }

        TestingWeb.Answer send(String method, String path, String body) {
            var request = web.request(scoped(path))
                    .header("content-type", body.startsWith("ontology") ? "application/yaml" : "application/json")
                    .method(method, TestingWeb.body(body));
            return web.send(token.isEmpty() ? request : request.header("authorization", "Bearer " + token));
        }

        Reply http(String method, String path, String body) {
            return Reply.of(send(method, path, body));
        }

        Reply metrics(String path) {
            var request = web.request(namespace.isEmpty() ? path : path + "?ns=" + namespace);
            return Reply.of(web.send(token.isEmpty() ? request : request.header("authorization", "Bearer " + token)));
        }

        Reply register(String id, String service, int port, String tags) {

            return http(
                    "PUT",
                    "instances/" + id,
                    "{'service':'%s','host':'127.0.0.1','port':%d,'tags':[%s]}".formatted(service, port, tags));
        }

        Reply consul(String method, String path, String body) {
            return Reply.of(web.send(
                    web.request(scoped(path)).header("x-consul-token", token).method(method, TestingWeb.body(body))));
        }

        Reply eureka(String method, String path, String body) {
            return Reply.of(new TestingEureka(web, token, namespace).send(method, path, body));
        }

        <R extends TBase<R, F>, F extends TFieldIdEnum> Reply thrift(
                String method, Function<CallContext, TBase<?, ?>> arguments, Supplier<R> result) {
            CallContext context = token.isEmpty() ? new CallContext() : new CallContext().setToken(token);
            if (!namespace.isEmpty()) {
                context.setNs(namespace);
            }
            try {
                return new Reply(200, thrift.call(method, arguments.apply(context), result, Object::toString));
            } catch (Unauthorized e) {
                return new Reply(403, String.valueOf(e.getMessage()));
            } catch (NoPeersAvailable e) {
                return new Reply(404, "");
            }
        }

        /** DNS carries no token. */
        Reply dns(String name) {
            int domain = name.lastIndexOf('.');
            String scoped = namespace.isEmpty()
                    ? name
                    : name.substring(0, domain) + "." + namespace + ".ns" + name.substring(domain);
            TestingDns.Answer answer = Objects.requireNonNull(dns).tcp(scoped + ".", Type.SRV);
            return new Reply(
                    answer.code() == Rcode.NOERROR ? 200 : 500, answer.answers().toString());
        }
    }

    @Override
    public void close() {
        if (dns != null) {
            dns.close();
        }
        thrift.close();
        node.close();
    }
}
