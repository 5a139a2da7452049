// SPDX-License-Identifier: Apache-2.0
@NullMarked
package io.tagbahn.thrift.caller;

import org.jspecify.annotations.NullMarked;
