// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.rpc.codec;

/**
 * The limits of one message.
 *
 * @param frameBytesMax maximum size, excluding the four-byte length prefix
 * @param stringBytesMax maximum size of a string or binary value
 * @param containerEntriesMax maximum total entries of all lists, sets and maps
 * @param depthMax maximum nesting of structs and containers; the arguments struct is level 1
 */
public record MessageLimits(int frameBytesMax, int stringBytesMax, int containerEntriesMax, int depthMax) {}
