// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.protocol;

/**
 * What a node tells the others about the voters.
 *
 * @param candidate whether it has caught up with a majority since it started, so that it may become a voter
 */
public record VoterOffer(VoterSet voters, boolean candidate) {}
