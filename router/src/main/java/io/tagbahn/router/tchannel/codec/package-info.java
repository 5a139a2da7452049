// SPDX-License-Identifier: Apache-2.0
/** The wire format of TChannel version 2: frames, fragments and checksums. Knows nothing about routing. */
@NullMarked
package io.tagbahn.router.tchannel.codec;

import org.jspecify.annotations.NullMarked;
