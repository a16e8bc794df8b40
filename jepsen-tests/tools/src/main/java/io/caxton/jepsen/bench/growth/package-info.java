/** What an item costs as there are more of them, and what a burst of messages does. */
package io.caxton.jepsen.bench.growth;
