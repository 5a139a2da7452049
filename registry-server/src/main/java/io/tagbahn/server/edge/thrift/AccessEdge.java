// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftResults;
import io.tagbahn.server.service.AccessService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireAccess;

/** The methods of the Thrift API that are about tokens. */
final class AccessEdge {

    private AccessEdge() {}

    /** @param gate that has let the calls in */
    static RpcService serviceOf(AccessService access, ThriftAdmission gate) {
        RpcService.Builder service = RpcService.builder();
        service.method(
                "createToken",
                Discovery.createToken_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Discovery.createToken_result(),
                        () -> access.create(
                                        WireAccess.fromWire(arguments.getQuery()),
                                        gate.operating(arguments.getQuery().getContext(), call))
                                .thenApply(WireAccess::toWire),
                        Discovery.createToken_result::setSuccess));
        service.method(
                "listTokens",
                Discovery.listTokens_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Discovery.listTokens_result(),
                        () -> access.list(gate.admitted(arguments.getContext(), call))
                                .thenApply(all ->
                                        all.stream().map(WireAccess::toWire).toList()),
                        Discovery.listTokens_result::setSuccess));
        service.method(
                "revokeToken",
                Discovery.revokeToken_args::new,
                (arguments, call) -> ThriftResults.of(
                        new Discovery.revokeToken_result(),
                        () -> access.revoke(
                                arguments.getQuery().getId(),
                                gate.operating(arguments.getQuery().getContext(), call)),
                        Discovery.revokeToken_result::setSuccess));
        return service.build();
    }
}
