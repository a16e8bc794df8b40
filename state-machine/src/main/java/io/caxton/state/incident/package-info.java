/** What befell the cluster as a whole: its incidents, and whether it is degraded. */
package io.caxton.state.incident;
