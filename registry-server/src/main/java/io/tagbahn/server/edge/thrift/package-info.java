// SPDX-License-Identifier: Apache-2.0
/** The public Thrift API. Converts generated types to model types, so that the services never see them. */
@NullMarked
package io.tagbahn.server.edge.thrift;

import org.jspecify.annotations.NullMarked;
