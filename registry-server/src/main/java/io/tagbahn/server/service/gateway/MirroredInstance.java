// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.service.gateway;

import io.tagbahn.server.listing.RegistrationView;
import java.util.List;

/**
 * An instance in the {@link RegistryMirror}.
 *
 * @param registration its remaining lease time is not kept current
 * @param concepts the unambiguous short names of the concepts that the instance offers, sorted
 */
public record MirroredInstance(RegistrationView registration, List<String> concepts) {}
