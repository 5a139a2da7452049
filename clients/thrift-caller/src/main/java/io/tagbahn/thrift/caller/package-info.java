// SPDX-License-Identifier: Apache-2.0
/** Calls to the application's own Thrift services, with its own libthrift and generated stubs. */
@NullMarked
package io.tagbahn.thrift.caller;

import org.jspecify.annotations.NullMarked;
