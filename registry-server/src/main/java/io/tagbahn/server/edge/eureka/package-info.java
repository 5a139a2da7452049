// SPDX-License-Identifier: Apache-2.0
/** Eureka's REST API, in JSON and XML, on the services that every other API uses. */
@NullMarked
package io.tagbahn.server.edge.eureka;

import org.jspecify.annotations.NullMarked;
