/**
 * Describes what a Job's results are made from, besides its items and its command's words.
 *
 * <p>Only digests are stored. The sources are compared as follows:
 *
 * <ul>
 *   <li>A <em>script</em> is a file that begins with {@code #!}, has an extension such as {@code
 *       .py}, or is run as a program. Python modules and the sources that a script names count too.
 *       Scripts and the files of {@code --send} are compared by content, and beyond 256 MiB by size
 *       and modification time.
 *   <li>A <em>data file</em> is any other file that the command or a script names without a
 *       placeholder. It is compared by content up to 16 MiB. It does not count if the code
 *       redirects output to it, if the run writes its own results there, if it ends in {@code
 *       .lock}, or if it is named like a secret.
 *   <li>A <em>system program</em> is in a folder such as {@code /usr/bin}, or is a binary that the
 *       {@code PATH} finds in {@code /usr/local}, {@code /opt} or an environment. Its change only
 *       gets a notice.
 *   <li>A jar is compared by its entries, without the records of its build. A class path is
 *       compared as a whole, whatever its jars are called.
 *   <li>An image is compared by its layers and configuration, or on Kubernetes by its name and the
 *       digest that pods report. A tag that has moved on another machine is noticed only when a
 *       worker starts there.
 *   <li>A variable that the code reads counts where commands inherit it: locally and on Slurm,
 *       outside containers. A variable that is named like a secret is not recorded.
 * </ul>
 *
 * <p>The files are also checked once a second during a run:
 *
 * <ul>
 *   <li>If code is edited, later runs ask the user what to do. If an attempt starts after the edit,
 *       this run also ends with exit code 2.
 *   <li>Gleaner assumes that the items themselves write a data file in three cases: the file
 *       appears; it changes and looks like a log or a database; or it is rewritten and had also
 *       changed before the run. Such a file is ignored until all items are redone.
 *   <li>If any other data file grows, it is recorded as it is when the run ends. If it is
 *       rewritten, the next run asks the user what to do.
 * </ul>
 */
@NullMarked
package io.gleaner.coordinator.job.sources;

import org.jspecify.annotations.NullMarked;
