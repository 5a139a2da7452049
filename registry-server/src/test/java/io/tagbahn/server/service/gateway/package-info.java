// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.service.gateway;

import org.jspecify.annotations.NullMarked;
