// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.impact;

import io.tagbahn.model.OntologyImpact;
import java.util.List;

/**
 * The impact of a change of the ontologies, and the part of it that is known to do harm: a recent caller loses its last host, or a term in
 * use disappears. A gap in the report is no harm.
 *
 * @param harms a sentence for each of the first harms
 */
public record Assessment(OntologyImpact impact, List<String> harms) {}
