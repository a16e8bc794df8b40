package io.caxton.state.snapshot;

import io.caxton.state.pack.FrozenPacks;
import io.caxton.state.pack.PackPart;
import io.caxton.state.pack.SectionWriter;
import io.caxton.state.snapshot.run.Pacer;
import io.caxton.state.snapshot.run.PagedOutput;
import io.caxton.v1.SnapshotManifest;
import io.caxton.v1.SnapshotPack;
import io.caxton.v1.SnapshotRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Writes the packed rows that no file has yet into one. */
final class PackWriter {
  private static final String NAME = "packs";

  private final SnapshotFiles files;
  private final Pacer pacer;

  PackWriter(SnapshotFiles files, Pacer pacer) {
    this.files = files;
    this.pacer = pacer;
  }

  /** The packs of a snapshot: those there are, and a new one last, if there are new rows. */
  List<SnapshotPack> write(FrozenPacks packs, long index) throws IOException, InterruptedException {
    List<SnapshotPack> all = new ArrayList<>(packs.kept());
    files.keepForWriting(all.stream().map(SnapshotPack::getRun).toList());
    if (!packs.parts().isEmpty()) {
      Path temporary = files.temporaryRun(NAME);
      all.add(writeFile(packs.parts(), temporary, index));
      files.publish(temporary, all.getLast().getRun());
    }
    return all;
  }

  /** The file is kept until a snapshot of the state that uses it is durable. */
  SnapshotPack compact(List<PackPart> parts) throws IOException, InterruptedException {
    Path temporary = files.temporaryRun(NAME + "-merged");
    SnapshotPack pack =
        writeFile(
            parts,
            temporary,
            files.catalogue().newest().map(SnapshotManifest::getIndex).orElse(0L));
    files.publishHeld(temporary, pack.getRun());
    return pack;
  }

  private SnapshotPack writeFile(List<PackPart> parts, Path temporary, long index)
      throws IOException, InterruptedException {
    SnapshotPack.Builder pack = SnapshotPack.newBuilder();
    SnapshotRun.Builder run;
    try (PagedOutput out = new PagedOutput(files.disk().create(temporary), pacer)) {
      long rows = 0;
      for (PackPart part : parts) {
        pack.addSections(SectionWriter.write(part, out));
        rows += part.live();
      }
      run = out.finish().setEntries(rows);
    } catch (IOException | InterruptedException | RuntimeException e) {
      files.disk().discard(temporary, e);
      throw e;
    }
    run.setName(
        String.format(
            Locale.ROOT,
            "%s-%020d-%08x%s",
            NAME,
            index,
            run.getChecksum(),
            SnapshotFiles.RUN_SUFFIX));

    return pack.setRun(run).build();
  }
}
