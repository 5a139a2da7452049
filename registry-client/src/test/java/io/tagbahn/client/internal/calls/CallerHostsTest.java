// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.client.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.client.calls.Caller;
import io.tagbahn.client.calls.CallerConfig;
import io.tagbahn.client.calls.DeadlineExceeded;
import io.tagbahn.client.calls.HostView;
import io.tagbahn.client.calls.Idempotency;
import io.tagbahn.client.calls.NoHosts;
import io.tagbahn.client.calls.TestCallers;
import io.tagbahn.model.Instance;
import io.tagbahn.model.Namespace;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How a caller handles instance lists from the registry. */
final class CallerHostsTest extends CallerFixture {

    @Test
    void callWaitsForTheFirstListUntilItsDeadline() {
        Caller caller = caller(CallerConfig.defaults());
        CompletableFuture<String> early =
                caller.callAsync(Idempotency.IDEMPOTENT, this::answering).toCompletableFuture();
        time.pass(Duration.ofMillis(900));
        assertThat(early).isNotDone();
        list.list(TestingHosts.hosts(1));
        time.pass(Duration.ofMillis(1));
        assertThat(early).isCompletedWithValue("page");
    }

    @Test
    void onlyAListWithoutHostsMeansThatNoneQualifies() {
        Caller caller = caller(CallerConfig.defaults());
        CompletableFuture<String> answer =
                caller.callAsync(Idempotency.IDEMPOTENT, this::answering).toCompletableFuture();
        time.pass(Duration.ofSeconds(1));
        assertThat(failure(answer)).isInstanceOf(DeadlineExceeded.class);
        list.list(List.of());
        assertThat(failure(call(caller, Idempotency.IDEMPOTENT, this::answering)))
                .isInstanceOf(NoHosts.class);
        assertThat(caller.counters().noHosts()).isOne();
    }

    @Test
    void emptyIncompleteListIsIgnored() {
        Caller caller = caller(CallerConfig.defaults());
        list.list(List.of(), false);
        CompletableFuture<String> early =
                caller.callAsync(Idempotency.IDEMPOTENT, this::answering).toCompletableFuture();
        assertThat(early).isNotDone();
        list.list(TestingHosts.hosts(1));
        time.pass(Duration.ofMillis(1));
        assertThat(early).isCompletedWithValue("page");
    }

    @Test
    void hostThatIsGoneGetsNoMoreCalls() {
        Caller caller = callerOf(3, CallerConfig.defaults());
        list.list(TestingHosts.hosts(2));
        Set<Instance> called = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            make(caller, Idempotency.IDEMPOTENT, this::answering);
        }
        asked.forEach(each -> called.add(each.instance()));
        assertThat(called).containsExactlyInAnyOrderElementsOf(TestingHosts.hosts(2));
    }

    @Test
    void listFromAnotherNamespaceReplacesTheHostsAndTheirStatistics() {
        Caller caller = callerOf(3, CallerConfig.defaults());
        Instance shared = TestingHosts.host(0).withNamespace(new Namespace("shared"));
        TrackedHost before =
                TestCallers.runtimeOf(caller).context().roster().hosts().all().host(0);

        list.list(List.of(shared), false);

        assertThat(caller.hosts()).extracting(HostView::instance).containsExactly(shared);
        assertThat(TestCallers.runtimeOf(caller)
                        .context()
                        .roster()
                        .hosts()
                        .all()
                        .host(0))
                .isNotSameAs(before);
    }
}
