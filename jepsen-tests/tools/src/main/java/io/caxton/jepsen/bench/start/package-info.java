/** What a cluster does second by second, from its cold start on. */
package io.caxton.jepsen.bench.start;
