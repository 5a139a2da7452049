// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.server.cluster.read;

import org.jspecify.annotations.NullMarked;
