package io.caxton.client.cli;

/**
 * A command of bin/caxton that another module brings, if that is on the class path: named in the
 * module's META-INF/services, and annotated as picocli wants it.
 */
public interface AddedCommand {}
