// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.service.ontology;

import org.jspecify.annotations.NullMarked;
