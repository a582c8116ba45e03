package cutline.simulation.explore;

import cutline.core.Marker;
import cutline.core.Report;
import cutline.core.SnapshotId;
import java.util.List;

sealed interface Entry {

  record OfMoney(Money money, List<SnapshotId> carried) implements Entry {}

  record OfMarker(Marker marker) implements Entry {}

  record OfReport(Report<Cut, Money> report) implements Entry {}

  record OfDecision(SnapshotId id, boolean complete) implements Entry {}

  record Sending(int from, int to, Entry entry) {}
}
