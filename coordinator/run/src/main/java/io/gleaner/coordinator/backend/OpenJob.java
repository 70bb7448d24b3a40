package io.gleaner.coordinator.backend;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;

/**
 * A Job that exists in the ledger, so that workers can be started for it.
 *
 * @param endpoints the servers as this machine sees them; they contain passwords
 * @param files the Job's files on this machine
 * @param afterCrash whether the Job's previous run on this machine was killed
 */
public record OpenJob(
    JobName name, String uid, Endpoints endpoints, JobFiles files, boolean afterCrash) {}
