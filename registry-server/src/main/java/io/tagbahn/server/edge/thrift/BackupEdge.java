// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.edge.thrift;

import io.tagbahn.rpc.RpcService;
import io.tagbahn.server.edge.ThriftMethods;
import io.tagbahn.server.service.admin.BackupService;
import io.tagbahn.thrift.Discovery;
import io.tagbahn.wire.WireBackup;
import java.util.Optional;

/** The Thrift methods for backups. */
final class BackupEdge {

    private BackupEdge() {}

    static RpcService serviceOf(BackupService backup, ThriftAdmission admission) {
        return new ThriftMethods()
                .method(
                        "listPersistent",
                        Discovery.listPersistent_args::new,
                        Discovery.listPersistent_result::new,
                        Discovery.listPersistent_result::setSuccess,
                        (arguments, call) -> backup.persistentRegistrations(
                                        Optional.ofNullable(arguments.getQuery().getCursor()),
                                        admission.admit(arguments.getQuery().getContext(), call))
                                .thenApply(page -> WireBackup.listing(page, arguments.getQuery())))
                .method(
                        "exportAdminState",
                        Discovery.exportAdminState_args::new,
                        Discovery.exportAdminState_result::new,
                        Discovery.exportAdminState_result::setSuccess,
                        (arguments, call) -> backup.export(
                                        Optional.ofNullable(arguments.getQuery().getCursor()),
                                        arguments.getQuery().isWithCleared(),
                                        admission.admitWithAddress(
                                                arguments.getQuery().getContext(), call))
                                .thenApply(WireBackup::toWire))
                .method(
                        "importAdminState",
                        Discovery.importAdminState_args::new,
                        Discovery.importAdminState_result::new,
                        (arguments, call) -> backup.restore(
                                WireBackup.fromWire(arguments.getState()).content(),
                                admission.admitWithAddress(arguments.getContext(), call)))
                .method(
                        "exportConceptHistory",
                        Discovery.exportConceptHistory_args::new,
                        Discovery.exportConceptHistory_result::new,
                        (Discovery.exportConceptHistory_result result, byte[] bytes) -> result.setSuccess(bytes),
                        (arguments, call) ->
                                backup.exportHistory(admission.admitWithAddress(arguments.getContext(), call)))
                .method(
                        "importConceptHistory",
                        Discovery.importConceptHistory_args::new,
                        Discovery.importConceptHistory_result::new,
                        Discovery.importConceptHistory_result::setSuccess,
                        (arguments, call) -> backup.restoreHistory(
                                arguments.getHistory(), admission.admitWithAddress(arguments.getContext(), call)))
                .build();
    }
}
