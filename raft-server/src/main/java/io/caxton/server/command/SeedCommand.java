package io.caxton.server.command;

import io.caxton.server.backup.Seed;
import io.caxton.v1.RestoreTerms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The part of 'caxton backup restore' that needs the state machine, and a server's heap. */
@Command(name = "seed", hidden = true)
final class SeedCommand implements Callable<Integer> {
  @Parameters(index = "0")
  private Path folder;

  @Parameters(index = "1")
  private String digest;

  @Option(names = "--paused")
  private boolean paused;

  @Option(names = "--unknown-effects")
  private boolean unknownEffects;

  @Override
  public Integer call() throws InterruptedException {
    // A restore that is repeated must not find this one at work in its folder.
    Thread.ofPlatform().daemon().start(SeedCommand::endWithCaller);
    try {
      System.out.println(
          Seed.make(
              folder,
              HexFormat.fromHexDigitsToLong(digest),
              System.currentTimeMillis(),
              RestoreTerms.newBuilder()
                  .setPaused(paused)
                  .setUnknownEffects(unknownEffects)
                  .build()));
      return 0;
    } catch (IOException | RuntimeException e) {
      System.out.println(e.getMessage());
      return 1;
    }
  }

  private static void endWithCaller() {
    try {
      System.in.skipNBytes(Long.MAX_VALUE);
    } catch (IOException ended) {
      Runtime.getRuntime().halt(1);
    }
  }
}
