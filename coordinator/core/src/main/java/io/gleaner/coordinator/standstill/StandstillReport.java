package io.gleaner.coordinator.standstill;

/**
 * Why a Job stands still.
 *
 * @param message a few sentences for the user, with the facts and the remedy
 */
public record StandstillReport(Cause cause, String message) {}
