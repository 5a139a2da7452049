// SPDX-License-Identifier: Apache-2.0
/**
 * Registers providers with their descriptions, and selects hosts by name, by concept or with Apache Jena.
 *
 * <p>Start with {@link RegistryClient}. To call the hosts, use {@link io.tagbahn.client.calls}.
 *
 * <p>{@link SemanticCopy} and {@link SemanticIndex} run reasoners and SPARQL in this process. A copy follows the registry in the
 * background, and answers from memory. An index asks the registry at each lookup, which suits tests and short jobs.
 *
 * <p>Both need Jena on the class path, as do descriptions and selectors. Registering tags and the lookups of {@link RegistryClient} do not.
 */
@NullMarked
package io.tagbahn.client;

import org.jspecify.annotations.NullMarked;
