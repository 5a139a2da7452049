// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.grpc;

import org.jspecify.annotations.NullMarked;
