// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.service.admin.NamespaceService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireNamespace;

/** The Thrift methods for namespaces. */
final class NamespaceEdge {

    private NamespaceEdge() {}

    static RpcService serviceOf(NamespaceService namespaces, ThriftAdmission admission) {
        return new ThriftMethods()
                .method(
                        "listNamespaces",
                        Discovery.listNamespaces_args::new,
                        Discovery.listNamespaces_result::new,
                        Discovery.listNamespaces_result::setSuccess,
                        (arguments, call) -> namespaces
                                .list(
                                        arguments.getQuery().isCounts(),
                                        admission.admit(arguments.getQuery().getContext(), call))
                                .thenApply(all ->
                                        all.stream().map(WireNamespace::toWire).toList()))
                .method(
                        "putNamespace",
                        Discovery.putNamespace_args::new,
                        Discovery.putNamespace_result::new,
                        (arguments, call) -> namespaces.put(
                                WireNamespace.fromWire(arguments.getDefinition()),
                                admission.admitWithAddress(arguments.getContext(), call)))
                .method(
                        "putNamespaces",
                        Discovery.putNamespaces_args::new,
                        Discovery.putNamespaces_result::new,
                        (arguments, call) -> namespaces.putAll(
                                arguments.getDefinitions().stream()
                                        .map(WireNamespace::fromWire)
                                        .toList(),
                                admission.admitWithAddress(arguments.getContext(), call)))
                .method(
                        "deleteNamespace",
                        Discovery.deleteNamespace_args::new,
                        Discovery.deleteNamespace_result::new,
                        (arguments, call) -> namespaces.delete(
                                WireNamespace.fromWire(
                                        "name", arguments.getQuery().getName()),
                                arguments.getQuery().isForce(),
                                admission.admitWithAddress(arguments.getQuery().getContext(), call)))
                .build();
    }
}
