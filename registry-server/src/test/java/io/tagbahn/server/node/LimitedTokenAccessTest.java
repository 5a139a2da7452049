// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.tagbahn.model.NotFound;
import io.tagbahn.model.StaleGeneration;
import io.tagbahn.model.Unauthorized;
import io.tagbahn.thrift.HeartbeatQuery;
import io.tagbahn.thrift.Instance;
import io.tagbahn.thrift.LeaseGrant;
import io.tagbahn.thrift.LeaseRef;
import io.tagbahn.thrift.NewToken;
import io.tagbahn.thrift.RegisterMode;
import io.tagbahn.thrift.RegisterQuery;
import io.tagbahn.thrift.Scope;
import io.tagbahn.thrift.TokenLimits;
import io.tagbahn.thrift.TokenQuery;
import io.tagbahn.thrift.WatchTarget;
import io.tagbahn.thrift.WithdrawnQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a token that is limited to some names or concepts may do on the Thrift port. */
class LimitedTokenAccessTest extends AccessFixture {

    @Test
    void listingsCountOnlyTheInstancesThatATokenMaySee() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        operator.register("1", "shop", NS + "Book");
        operator.register("2", "shop");
        operator.register("3", "secret");
        TokenQuery query =
                new TokenQuery(List.of(Scope.READ)).setLimits(new TokenLimits().setConcepts(List.of(NS + "Book")));
        AccessCaller books = caller(node, operator.create(query).getToken());

        assertThat(books.listServices().getTotal()).isEqualTo(1);
        assertThat(books.listServices().getCounts().getUp()).isEqualTo(1);
        assertThat(books.listInstances()).isEqualTo(1);
        assertThat(books.query(NS + "Book")).isEqualTo(1);
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.query(NS + "Book", "shop"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, books::listPersistent);
        assertThat(operator.listServices().getCounts().getUp()).isEqualTo(3);

        List.of("1", "3").forEach(operator::setStatus);
        assertThat(operator.findWithdrawn("1", "2", "3", "unknown")).containsExactly("1", "3");
        assertThat(books.findWithdrawn("1", "2", "3", "unknown")).containsExactly("1");
    }

    @Test
    void tokenLearnsThatAnInstanceHasLeftItsSightOnlyIfItCouldSeeIt() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        TokenQuery query =
                new TokenQuery(List.of(Scope.READ)).setLimits(new TokenLimits().setConcepts(List.of(NS + "Book")));
        AccessCaller books = caller(node, operator.create(query).getToken());
        List<String> ids = List.of("book", "retagged", "secret", "unknown");
        WithdrawnQuery plain = new WithdrawnQuery(ids).setIgnoreChecks(true);
        WithdrawnQuery judged = plain.deepCopy().setTarget(WatchTarget.serviceTags(List.of(NS + "Book")));
        operator.register("retagged", "shop", NS + "Book");
        operator.register("secret", "shop", NS + "Payment");
        for (long leaseMillis : List.of(3_600_000, 1_000)) {
            for (String id : ids.subList(0, 3)) {
                operator.register(new RegisterQuery(
                                instance(id, "shop", "10.0.0.1", 80),
                                List.of(NS + (id.equals("book") ? "Book" : "Money")))
                        .setLeaseMillis(leaseMillis));
            }
            if (leaseMillis == 1_000) {
                await().until(() -> operator.listInstances() == 0);
            } else {
                assertThat(books.findWithdrawn(plain)).containsExactly("retagged");
            }
            assertThat(books.findWithdrawn(judged)).containsExactly("retagged");
            assertThat(operator.findWithdrawn(judged)).containsExactly("retagged", "secret");
        }
    }

    @Test
    void tokenForAConceptCannotRegisterOutsideIt() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        operator.putOntology();
        TokenQuery query = new TokenQuery(List.of(Scope.REGISTER, Scope.READ))
                .setLimits(new TokenLimits().setConcepts(List.of(NS + "Book")));
        NewToken made = operator.create(query);
        assertThat(made.getWarnings()).anyMatch(warning -> warning.contains("names are not limited"));
        AccessCaller books = caller(node, made.getToken());
        books.register("b", "books", NS + "Novel", "<" + NS + "Book> <" + NS + "about> \"x\"");
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.register("b", "books", NS + "Novel", NS + "Payment"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.register("c", "books", NS + "Work"));
        assertDenied(
                Unauthorized.Reason.NOT_ALLOWED,
                () -> books.register(new RegisterQuery(instance("b", "books", "10.0.0.1", 80), List.of(NS + "Payment"))
                        .setMode(RegisterMode.ADD)));
        assertThat(operator.semantic(NS + "Money")).isZero();
        assertThat(operator.names()).doesNotContain(NS + "Payment", NS + "Work").contains(NS + "Novel");
        operator.register("p", "payments", NS + "Payment");
        assertThat(books.semantic(NS + "Book")).isEqualTo(1);
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.semantic(NS + "Work"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.tagDiscover(NS + "Payment"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, books::catalog);
        assertThat(books.names()).containsExactlyInAnyOrder(NS + "Novel", "<" + NS + "Book> <" + NS + "about> \"x\"");
    }

    @Test
    void conceptTokenCannotChangeServicesWithoutTags() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        TokenQuery query = new TokenQuery(List.of(Scope.REGISTER, Scope.OPERATE))
                .setLimits(new TokenLimits().setConcepts(List.of(NS + "Book")));
        AccessCaller books = caller(node, operator.create(query).getToken());
        operator.register("p", "payments");

        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.register("p", "books", NS + "Book"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.register("q", "payments"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.register("q", "payments", "payments"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.setStatus("p"));
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> books.deregister("p", 0));

        assertThat(operator.discover("payments")).isEqualTo(1);
        books.register("b", "books", NS + "Book");
        Instance own = instance("b", "books", "10.0.0.1", 80);
        books.register(new RegisterQuery(own, List.of()).setMode(RegisterMode.ADD));
        assertDenied(
                Unauthorized.Reason.NOT_ALLOWED,
                () -> books.register(new RegisterQuery(own, List.of(NS + "Book")).setMode(RegisterMode.REMOVE)));
        books.deregister("b", 0);
        assertThat(operator.names()).containsExactly("payments");
    }

    private NewToken tokenFor(AccessCaller operator, String name) {
        return operator.create(new TokenQuery(List.of(Scope.REGISTER, Scope.READ, Scope.OPERATE))
                .setLimits(new TokenLimits().setNames(List.of(name))));
    }

    @Test
    void instanceOfAnotherServiceCannotBeReplacedOrRemoved() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        LeaseGrant payments = operator.register("x", "payments", "http://t/1");
        AccessCaller shop = caller(node, tokenFor(operator, "shop").getToken());
        List<Runnable> attempts = List.of(
                () -> shop.register("x", "shop"),
                () -> shop.register(new RegisterQuery(instance("x", "shop", "10.0.0.1", 80), List.of("http://t/2"))
                        .setMode(RegisterMode.ADD)),
                () -> shop.register(new RegisterQuery(instance("x", "shop", "10.0.0.1", 80), List.of("http://t/1"))
                        .setMode(RegisterMode.REMOVE)),
                () -> shop.deregister("x", 0),
                () -> shop.deregister("x", payments.getGeneration() + 1),
                () -> shop.setStatus("x"));
        for (Runnable attempt : attempts) {
            assertDenied(Unauthorized.Reason.NOT_ALLOWED, attempt);
        }
        assertThat(operator.discover("payments")).isEqualTo(1);
        assertThat(operator.tagDiscover("http://t/1")).isEqualTo(1);
        shop.register("y", "shop");
        shop.setStatus("y");
        shop.deregister("y", 0);
        assertThat(shop.names()).isEmpty();
    }

    @Test
    void limitedTokenCannotBlockLaterRegistrationsOfOthers() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        AccessCaller shop = caller(node, tokenFor(operator, "shop").getToken());
        long ahead = System.currentTimeMillis() + 120_000;
        shop.deregister("later", ahead);
        operator.register(new RegisterQuery(instance("later", "payments", "10.0.0.1", 80), List.of())
                .setGeneration(ahead - 1_000));
        assertThat(operator.discover("payments")).isEqualTo(1);
        String usual = "payments/10.0.0.1:80";
        long past = ahead - 600_000;
        assertDenied(Unauthorized.Reason.NOT_ALLOWED, () -> shop.deregister(usual, past));
        operator.register(
                new RegisterQuery(instance(usual, "payments", "10.0.0.1", 80), List.of()).setGeneration(past - 1));
        operator.deregister("other", ahead);
        assertThatThrownBy(() ->
                        operator.register(new RegisterQuery(instance("other", "payments", "10.0.0.1", 80), List.of())
                                .setGeneration(ahead - 1_000)))
                .as("without limits as ever")
                .isInstanceOf(StaleGeneration.class);
    }

    @Tag("slow")
    @Test
    void batchWithAnotherServicesLeaseIsDeniedAndRenewsOnlyTheCallersOwn() {
        Node first = node("a");
        AccessCaller operator = operator(first);
        Node second = node("b", first.advertised().toString());
        await().until(() -> second.status().ready());
        String token = operator.create(
                        new TokenQuery(List.of(Scope.REGISTER)).setLimits(new TokenLimits().setNames(List.of("blog"))))
                .getToken();
        AccessCaller blog = caller(second, token);
        List<LeaseRef> leases = new ArrayList<>();
        for (int i = 0; i < 70; i++) {
            leases.add(
                    new LeaseRef("blog" + i, blog.register("blog" + i, "blog").getGeneration()));
        }
        // Registered last, so that only a renewal makes the other leases outlast it.
        leases.add(0, new LeaseRef("pay", operator.register("pay", "pay").getGeneration()));
        TestingWeb web = new TestingWeb(second.httpAddress().orElseThrow());
        ToLongFunction<String> left = id -> web.send(web.request("/v1/instances/" + id)
                        .header("authorization", "Bearer " + operator.context().getToken()))
                .json()
                .path("leaseLeftMillis")
                .asLong();
        long before = left.applyAsLong("pay");

        assertDenied(
                Unauthorized.Reason.NOT_ALLOWED,
                () -> blog.calls.heartbeat(new HeartbeatQuery(leases).setContext(blog.context())));

        assertThat(left.applyAsLong("pay")).isLessThanOrEqualTo(before);
        assertThat(left.applyAsLong("blog0")).isGreaterThan(left.applyAsLong("pay"));
        leases.set(0, new LeaseRef("unregistered", 1));
        assertThat(blog.calls
                        .heartbeat(new HeartbeatQuery(leases).setContext(blog.context()))
                        .getUnknown())
                .containsExactly(leases.get(0));
    }

    @Test
    void limitedTokenCannotChangeTheOverrideOfAnAbsentInstance() {
        Node node = node("a");
        AccessCaller operator = operator(node);
        operator.register("x", "payments");
        operator.setStatus("x");
        operator.deregister("x", 0);
        AccessCaller shop = caller(node, tokenFor(operator, "shop").getToken());
        assertThatThrownBy(() -> shop.setStatus("x")).isInstanceOf(NotFound.class);
        operator.setStatus("x");
    }
}
