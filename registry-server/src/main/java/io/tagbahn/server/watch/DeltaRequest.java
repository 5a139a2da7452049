// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.watch;

import io.tagbahn.model.Locality;
import java.util.Optional;

/**
 * A reader's offer to take a {@link Delta}.
 *
 * @param near the place by whose distance the instances of each match are ordered for this reader
 */
public record DeltaRequest(Optional<Locality> near) {}
