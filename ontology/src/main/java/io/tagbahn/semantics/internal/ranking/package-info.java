// SPDX-License-Identifier: Apache-2.0
/**
 * Selects hosts, as a pure function of the ontologies, the hosts with their tags, and a selector with its values.
 *
 * <p>Start with {@code Selection.select}, which turns a {@code HostSnapshot} into a {@code ProviderRanking}. Its steps
 * can also be called singly: {@code FactHosts} finds the hosts that disagree, {@code FactGraph} runs the query, and
 * {@code HostJoin} finds the hosts of each provider through its {@code ProviderTags}.
 */
@NullMarked
package io.tagbahn.semantics.internal.ranking;

import org.jspecify.annotations.NullMarked;
