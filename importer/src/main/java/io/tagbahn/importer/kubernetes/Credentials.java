// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.importer.kubernetes;

import java.time.Duration;
import java.util.Optional;

/**
 * What one request presents to the API server.
 *
 * @param authorization the value of the header
 */
record Credentials(Optional<String> authorization, Optional<KeyPair> keyPair) {

    record KeyPair(PemSource certificate, PemSource key) {}

    /** Supplies the credentials for each request. Thread-safe. */
    interface Source {

        /** @param patience how long obtaining them may take */
        Credentials current(Duration patience) throws InterruptedException;

        /** Forgets credentials that the server has rejected. Returns true if it is worth asking for others at once. */
        default boolean rejected(Credentials credentials) {
            return false;
        }
    }

    static Credentials bearer(String token, Optional<KeyPair> keyPair) {
        return new Credentials(Optional.of("Bearer " + token.strip()), keyPair);
    }

    @Override
    public String toString() {
        return "credentials";
    }
}
