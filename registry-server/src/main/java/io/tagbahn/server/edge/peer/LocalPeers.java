// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.peer;

import io.tagbahn.server.access.cluster.TokenPeer;
import io.tagbahn.server.admission.cluster.QuotaPeer;
import io.tagbahn.server.cluster.replica.Replica;
import io.tagbahn.server.cluster.table.TablePeer;
import io.tagbahn.server.health.cluster.HealthPeer;
import io.tagbahn.server.inference.InferencePeer;
import io.tagbahn.server.ontology.cluster.OntologyPeer;
import io.tagbahn.server.watch.WatchPeer;

/** This node's implementation of each role that other nodes call. */
public record LocalPeers(
        Replica replica,
        InferencePeer inference,
        OntologyPeer ontologies,
        TokenPeer tokens,
        TablePeer tables,
        QuotaPeer quotas,
        HealthPeer health,
        WatchPeer watches) {}
