/** Keeps calls under way, as many as allowed or as often as asked, and meters them. */
package io.caxton.jepsen.bench.loop;
