// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.openapi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.tagbahn.openapi.api.AccessApi;
import io.tagbahn.openapi.api.ChangesApi;
import io.tagbahn.openapi.api.InstancesApi;
import io.tagbahn.openapi.api.NodeApi;
import io.tagbahn.openapi.client.ApiClient;
import io.tagbahn.openapi.client.ApiException;
import io.tagbahn.openapi.model.Heartbeat;
import io.tagbahn.openapi.model.Lease;
import io.tagbahn.openapi.model.LeaseGrant;
import io.tagbahn.openapi.model.NewRegistration;
import io.tagbahn.openapi.model.Scope;
import io.tagbahn.openapi.model.Status;
import io.tagbahn.openapi.model.StatusChange;
import io.tagbahn.openapi.model.StatusWord;
import io.tagbahn.openapi.model.TokenRequest;
import io.tagbahn.server.node.Node;
import io.tagbahn.server.node.TestNodes;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that openapi-generator made from {@code openapi.json}, against a real node. */
@Tag("extended")
final class GeneratedClientTest {

    private static final ApiClient CLIENT = new ApiClient();
    private static Node node;

    @BeforeAll
    static void start(@TempDir Path folder) {
        node = TestNodes.start(folder);
        CLIENT.updateBaseUri(
                "http://127.0.0.1:" + node.httpAddress().orElseThrow().getPort());
        CLIENT.setReadTimeout(Duration.ofMinutes(1));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void registersRenewsDrainsAndDeregisters() throws ApiException {
        InstancesApi instances = new InstancesApi(CLIENT);
        NewRegistration cards = new NewRegistration()
                .service("cards")
                .host("10.0.0.5")
                .port(8080)
                .leaseMillis(600_000L);
        LeaseGrant grant = instances.registerNew(cards, null, "*", null);
        String id = grant.getInstanceId();
        long generation = grant.getGeneration();
        assertThat(generation).isGreaterThan(Integer.MAX_VALUE);

        instances.renew(id, generation);
        Heartbeat heartbeat =
                new Heartbeat().addLeasesItem(new Lease().instanceId(id).generation(generation));
        assertThat(instances.heartbeat(heartbeat).getUnknown()).isEmpty();
        assertThatExceptionOfType(ApiException.class)
                .isThrownBy(() -> instances.renew(id, generation - 1))
                .satisfies(error -> assertThat(error.getCode()).isEqualTo(409));

        instances.setStatus(
                id, new StatusChange().status(StatusWord.OUT_OF_SERVICE), null, null, null, null, null, null, null);
        assertThat(instances.instance(id, null).getStatus()).isEqualTo(Status.OUT_OF_SERVICE);

        instances.deregister(id, generation, null, null, null, null, null, null, null);
        assertThat(instances.heartbeat(heartbeat).getUnknown()).hasSize(1);
    }

    @Test
    void readsTimestampsAndLongPolls() throws ApiException {
        assertThat(new NodeApi(CLIENT).members().getMembers()).hasSize(1);
        assertThat(new AccessApi(CLIENT)
                        .createToken(new TokenRequest().addScopesItem(Scope.READ))
                        .getInfo()
                        .getCreatedMillis())
                .isGreaterThan(Integer.MAX_VALUE);
        assertThat(new ChangesApi(CLIENT).catalog(null, null, 0L).getReset()).isTrue();
    }
}
