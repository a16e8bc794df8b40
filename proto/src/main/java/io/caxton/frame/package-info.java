/** The file in which nodes and agents keep what they do apart. */
package io.caxton.frame;
