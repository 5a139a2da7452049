// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.server.swim;

/** A probe that failed. */
record FailedProbe(MemberEntry target, Evidence evidence) {}
