// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.store;

import java.util.List;

/**
 * The result of a deregistration.
 *
 * @param known whether the instance was registered on this node
 * @param generation the highest generation that is deregistered; 0 if the instance is unknown and the request named no
 *     generation
 * @param removed the instance's entries, as far as this node knows them; sorted
 */
public record DeregisterResult(boolean known, long generation, List<String> removed) {}
