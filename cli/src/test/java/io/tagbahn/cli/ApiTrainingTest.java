// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tagbahn.bench.harness.HttpConnection;
import io.tagbahn.bench.harness.HttpConnection.Request;
import io.tagbahn.bench.harness.HttpConnection.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The training run accepts any response, so a request that a node refuses would train only the path of errors. */
final class ApiTrainingTest {

    @Test
    void nodeAcceptsEveryRequestRepeatedly(@TempDir Path data) throws IOException {
        try (TestingNode node = TestingNode.start(data, ApiTraining.SETTINGS);
                HttpConnection connection = new HttpConnection(node.httpPort())) {
            for (List<Request> api :
                    List.of(ApiTraining.HTTP, ApiTraining.CONSUL, ApiTraining.EUREKA, ApiTraining.METRICS)) {
                requireSuccess(connection, api);
                requireSuccess(connection, api);
            }
        }
    }

    private static void requireSuccess(HttpConnection connection, List<Request> requests) throws IOException {
        for (Request request : requests) {
            Response response = connection.call(request);
            if (request.path().contains("/absent/")) {
                assertThat(response.status()).isEqualTo(404);
            } else {
                assertThat(response.status())
                        .as("%s: %s", request, response.body())
                        .isBetween(200, 299);
            }
        }
    }
}
