package io.gleaner.faults.report;

import java.util.List;

/**
 * The conditions of a soak, for its report.
 *
 * @param date the day on which it began
 * @param machine the processors, memory and operating system
 * @param versions the versions of the servers and of Java
 * @param commit the tested commit, or "unknown"
 * @param command the command that repeats the soak
 * @param leaseMillis the lease of the Jobs
 */
public record SoakFacts(
    String date,
    String machine,
    List<String> versions,
    String commit,
    String command,
    long leaseMillis) {}
