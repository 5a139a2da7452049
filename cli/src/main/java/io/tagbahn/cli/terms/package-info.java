// SPDX-License-Identifier: Apache-2.0
/** Parses tags and RDF terms given on the command line or in files. */
@NullMarked
package io.tagbahn.cli.terms;

import org.jspecify.annotations.NullMarked;
