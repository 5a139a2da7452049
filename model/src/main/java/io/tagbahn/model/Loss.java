// SPDX-License-Identifier: Apache-2.0
package io.tagbahn.model;

import java.time.Instant;

/**
 * When and why an instance disappeared without deregistering.
 *
 * @param at when its lease expired
 * @param cause an explanation for people, whose wording may change
 */
public record Loss(Instant at, String cause) {}
