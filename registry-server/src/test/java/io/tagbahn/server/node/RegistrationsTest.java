// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.node;

import static io.tagbahn.server.node.TestingCaller.instance;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tagbahn.model.CallContext;
import io.tagbahn.model.InstanceId;
import io.tagbahn.model.InvalidArgument;
import io.tagbahn.model.NotFound;
import io.tagbahn.server.listing.RegistrationView;
import io.tagbahn.server.listing.RegistrationsPage;
import io.tagbahn.thrift.InstanceStatus;
import io.tagbahn.thrift.RegisterQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
class RegistrationsTest {

    private static final int INSTANCES = 40;

    @TempDir
    private Path folder;

    private TestingCluster cluster = new TestingCluster(Path.of(""), 1, Map.of());

    @BeforeEach
    void start() {
        cluster = new TestingCluster(folder, 1, Map.of());
        cluster.start("a", "b", "c", "d", "e");
        for (int i = 0; i < INSTANCES; i++) {
            cluster.at("a")
                    .register(new RegisterQuery(
                                    instance("i" + i, "service" + i % 3, "10.0.0." + (i + 1), 80),
                                    List.of("http://example.org/tags#t" + i))
                            .setLeaseMillis(3_600_000));
        }
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static <T> T answer(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().join();
        } catch (java.util.concurrent.CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private List<RegistrationView> all(String node, int limit) {
        List<RegistrationView> all = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            RegistrationsPage page =
                    answer(cluster.node(node).registrations().registrations(cursor, OptionalInt.of(limit), context()));
            assertThat(page.degraded()).isFalse();
            assertThat(page.registrations().size()).isLessThanOrEqualTo(limit);
            all.addAll(page.registrations());
            cursor = page.nextCursor();
        } while (cursor.isPresent());
        return all;
    }

    private static CallContext context() {
        return CallContext.NONE.withDeadline(Duration.ofSeconds(10));
    }

    private static List<String> expected() {
        return IntStream.range(0, INSTANCES).mapToObj(i -> "i" + i).toList();
    }

    private static List<String> ids(List<RegistrationView> registrations) {
        return registrations.stream().map(each -> each.instance().id().value()).toList();
    }

    @Test
    void everyNodeListsEachRegistrationOnceInTheSameOrderForAnyPageSize() {
        List<String> first = ids(all("a", 1_000));
        assertThat(first).containsExactlyInAnyOrderElementsOf(expected());
        for (int limit : List.of(1, 7, 1_000)) {
            assertThat(ids(all("d", limit))).as("pages of " + limit).isEqualTo(first);
        }
    }

    @Tag("slow")
    @Test
    void nothingIsMissingAfterANodeHasGoneSilent() {
        cluster.silence("b");
        assertThat(ids(all("a", 10))).containsExactlyInAnyOrderElementsOf(expected());
        cluster.forget("b");
    }

    @Test
    void registrationIncludesItsTagsLeaseAndStatusOverride() {
        cluster.at("c").setStatus("i3", InstanceStatus.DRAINING, "new disk");
        for (String node : List.of("a", "e")) {
            RegistrationView found =
                    answer(cluster.node(node).registrations().registration(new InstanceId("i3"), context()));
            assertThat(found.tags()).containsExactly("http://example.org/tags#t3");
            assertThat(found.lease()).isEqualTo(Duration.ofHours(1));
            assertThat(found.remaining()).isBetween(Duration.ofMinutes(50), Duration.ofHours(1));
            assertThat(found.instance().status()).isEqualTo(io.tagbahn.model.InstanceStatus.UP);
            assertThat(found.status()).isEqualTo(io.tagbahn.model.InstanceStatus.DRAINING);
            assertThat(found.operatorReason()).contains("new disk");
        }
    }

    @Test
    void unknownRegistrationIsNotFound() {
        assertThatThrownBy(() ->
                        answer(cluster.node("a").registrations().registration(new InstanceId("nobody"), context())))
                .isInstanceOf(NotFound.class);
    }

    @Test
    void invalidCursorIsRejected() {
        for (String cursor : List.of("", "x", "1.", "1.!!", "1.OTk5OTk", "2.MA")) {
            assertThatThrownBy(() -> answer(cluster.node("a")
                            .registrations()
                            .registrations(Optional.of(cursor), OptionalInt.empty(), context())))
                    .as(cursor)
                    .isInstanceOf(InvalidArgument.class);
        }
    }
}
