/**
 * One run: phases, workers, verdicts, and the folder that keeps them. The phases are quiet, faults,
 * heal, liveness, drain and check. A run counts only if
 *
 * <ul>
 *   <li>every fault left its proof, such as packets dropped or a file gone after a power loss;
 *   <li>half of the operations that began while there was a majority succeeded, and at most 5 %
 *       have an unknown outcome;
 *   <li>each kind of operation succeeds within 10 s of healing, while one node still hears the
 *       others only one way;
 *   <li>all replicas have one digest, and have it again after a restart of all and of each alone;
 *   <li>no log has an error that no fault explains, and no term had two leaders.
 * </ul>
 */
package io.caxton.jepsen.run;
