// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.rpc.codec;

import org.jspecify.annotations.NullMarked;
