// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.router.tchannel;

import java.io.ByteArrayOutputStream;

/**
 * The response of one of the router's own endpoints.
 *
 * @param code 0, or 1 for a declared Thrift exception
 * @param body arg3
 */
record Reply(int code, ByteArrayOutputStream body) {}
