/** Agents index the files of a folder; the result must be that of a sequential pass. */
package io.caxton.jepsen.demo.files;
