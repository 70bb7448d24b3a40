/**
 * Records in the ledger where a Job's results are collected.
 *
 * <p>The records are notes of the Job's streams. {@code run/results} has a line for each {@code
 * ResultPlace}, {@code run/earlier} has the {@code EarlierRecord}, and {@code run/printed} has the
 * {@code PrintedRecord}. A collector writes its line before it first discards a result. That needs
 * no barrier, because Redis stores writes in order. A path from the ledger is used only if the file
 * is empty or holds this Job's results.
 *
 * <p>A command that only reads results takes nothing from a live collector. It collects in the
 * place of a coordinator only with {@code results --take-over}, or if it follows the Job while no
 * collector lives and the workers are blocked by waiting results. It then writes into the Job's log
 * if it can do so from the coordinator's working folder. Otherwise its own log becomes the newest
 * place, and the coordinator will lack those results unless it can read that log.
 */
@NullMarked
package io.gleaner.coordinator.results.place;

import org.jspecify.annotations.NullMarked;
