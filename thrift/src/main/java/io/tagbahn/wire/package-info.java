// SPDX-License-Identifier: Apache-2.0
/** Maps the model to and from the generated Thrift types of the public API. */
@NullMarked
package io.tagbahn.wire;

import org.jspecify.annotations.NullMarked;
