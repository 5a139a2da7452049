// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.service.admin.AccessService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireAccess;

/** The Thrift methods for access tokens. */
final class AccessEdge {

    private AccessEdge() {}

    static RpcService serviceOf(AccessService access, ThriftAdmission admission) {
        ThriftMethods service = new ThriftMethods();
        service.method(
                "createToken",
                Discovery.createToken_args::new,
                Discovery.createToken_result::new,
                Discovery.createToken_result::setSuccess,
                (arguments, call) -> access.create(
                                WireAccess.fromWire(arguments.getQuery()),
                                admission.admitWithAddress(arguments.getQuery().getContext(), call))
                        .thenApply(WireAccess::toWire));
        service.method(
                "listTokens",
                Discovery.listTokens_args::new,
                Discovery.listTokens_result::new,
                Discovery.listTokens_result::setSuccess,
                (arguments, call) -> access.list(admission.admit(arguments.getContext(), call))
                        .thenApply(all -> all.stream().map(WireAccess::toWire).toList()));
        service.method(
                "revokeToken",
                Discovery.revokeToken_args::new,
                Discovery.revokeToken_result::new,
                Discovery.revokeToken_result::setSuccess,
                (arguments, call) -> access.revoke(
                        arguments.getQuery().getId(),
                        admission.admitWithAddress(arguments.getQuery().getContext(), call)));
        return service.build();
    }
}
