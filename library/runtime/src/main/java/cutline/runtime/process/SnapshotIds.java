package cutline.runtime.process;

import cutline.core.SnapshotId;
import cutline.runtime.encoding.MalformedException;

/** Converts snapshot ids to and from the form that they have on the wire and in the store. */
public final class SnapshotIds {

  private SnapshotIds() {}

  public static cutline.runtime.wire.SnapshotId encode(SnapshotId id) {
    return cutline.runtime.wire.SnapshotId.newBuilder()
        .setInitiator(id.initiator())
        .setIncarnation(id.incarnation())
        .setNumber(id.number())
        .build();
  }

  public static SnapshotId decode(cutline.runtime.wire.SnapshotId id) throws MalformedException {
    if (id.getInitiator().isEmpty() || id.getIncarnation() < 1 || id.getNumber() < 1) {
      throw new MalformedException("an invalid snapshot id");
    }
    return new SnapshotId(id.getInitiator(), id.getIncarnation(), id.getNumber());
  }
}
