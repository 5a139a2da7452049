// SPDX-License-Identifier: Apache-2.0
/** Replicates ontologies to all nodes. */
@NullMarked
package io.tagbahn.server.ontology.cluster;

import org.jspecify.annotations.NullMarked;
