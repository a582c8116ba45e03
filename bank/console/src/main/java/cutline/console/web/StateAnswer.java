package cutline.console.web;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import cutline.console.log.Command;
import cutline.console.log.LogInfo;
import cutline.console.log.LogState;
import cutline.console.log.RecordedPart;
import cutline.console.log.ShownEvent;
import cutline.console.log.WatchedLog;
import cutline.trace.LogHeader;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The response to {@code GET /api/state}. */
record StateAnswer(
    String run,
    String log,
    @JsonUnwrapped LogInfo info,
    @Nullable String bank,
    @Nullable Long seed,
    long first,
    long last,
    List<String> processes,
    @Nullable List<List<String>> channels,
    @JsonUnwrapped LogState state,
    @Nullable Long expected,
    Map<String, String> states,
    List<RecordedPart> recordings,
    Collection<Command.Kind> commands,
    boolean brokenOff,
    List<ShownEvent> events) {

  static StateAnswer of(
      String run,
      WatchedLog log,
      LogState state,
      List<ShownEvent> events,
      Collection<Command.Kind> commands) {
    LogHeader header = log.shape().header();
    var channels = log.shape().channels();
    List<RecordedPart> recordings = log.recordedParts(state.seq());
    Map<String, String> states = new LinkedHashMap<>();
    for (String process : header.processes().names()) {
      states.put(
          process,
          Objects.requireNonNullElse(state.absence(process), recordingState(process, recordings)));
    }
    return new StateAnswer(
        run,
        log.info().id(),
        log.info(),
        header.bank(),
        header.seed(),
        log.first(),
        log.last(),
        header.processes().names(),
        channels == null
            ? null
            : channels.stream().map(channel -> List.of(channel.from(), channel.to())).toList(),
        state,
        header.total(),
        states,
        recordings,
        commands,
        log.isBrokenOff(),
        events);
  }

  private static String recordingState(String process, List<RecordedPart> recordings) {
    List<RecordedPart> parts =
        recordings.stream()
            .filter(part -> !part.ended() && part.process().equals(process))
            .toList();
    return parts.isEmpty()
        ? "up"
        : parts.stream().allMatch(RecordedPart::complete) ? "complete" : "recording";
  }
}
