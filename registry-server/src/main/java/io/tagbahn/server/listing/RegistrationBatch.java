// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.listing;

import io.tagbahn.model.InstanceId;
import java.util.List;

/**
 * Registrations that were read by id. An instance that is in neither list is not registered.
 *
 * @param unread the instances that did not fit into the response
 */
public record RegistrationBatch(List<RegistrationView> present, List<InstanceId> unread) {}
