// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SerializedErrorsTest {

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "PT2S")
    void errorKeepsItsDelay(@Nullable Duration delay) throws Exception {
        Optional<Duration> retryAfter = Optional.ofNullable(delay);

        NotReady notReady = (NotReady) roundTrip(new NotReady("starting", retryAfter));
        Overloaded overloaded = (Overloaded) roundTrip(new Overloaded("busy", Signal.RETRY_AFTER, retryAfter));

        assertThat(notReady.retryAfter()).isEqualTo(retryAfter);
        assertThat(overloaded.retryAfter()).isEqualTo(retryAfter);
    }

    private static Object roundTrip(RegistryException error) throws IOException, ClassNotFoundException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(error);
        }
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            return in.readObject();
        }
    }
}
