// SPDX-License-Identifier: Apache-2.0
/**
 * Changes and reads ontologies, and browses their concepts.
 */
@NullMarked
package io.tagbahn.server.service.ontology;

import org.jspecify.annotations.NullMarked;
