// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("extended")
final class UnansweredChangeTest {

    @ParameterizedTest
    @CsvSource({
        "namespace create test, true",
        "register --name cards --address 127.0.0.1:8080 --once, true",
        "discover cards, false"
    })
    void onlyAChangeThatTimedOutMayStillTakeEffect(String command, boolean isChange) throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            // On a busy machine, the time may be up before the request is sent.
            String error =
                    await().until(() -> run(command, silent.getLocalPort()), text -> text.contains("response from"));

            assertThat(error).contains("raise --timeout");
            assertThat(error.contains("the change may still take effect"))
                    .as(error)
                    .isEqualTo(isChange);
        }
    }

    @Test
    void changeThatWasNeverSentCannotTakeEffect() throws IOException {
        try (Socket refusing = new Socket()) {
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

            assertThat(TestingRun.of(
                                    "namespace", "create", "test", "--registry", "127.0.0.1:" + refusing.getLocalPort())
                            .err())
                    .contains("start a node")
                    .doesNotContain("take effect");
        }
    }

    private static String run(String command, int port) {
        return TestingRun.of((command + " --timeout 300ms --registry 127.0.0.1:" + port).split(" "))
                .err();
    }
}
