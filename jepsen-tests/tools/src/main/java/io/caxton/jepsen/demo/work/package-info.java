/** Tasks, sagas and schedules through havoc, judged by what the cluster told its watchers. */
package io.caxton.jepsen.demo.work;
