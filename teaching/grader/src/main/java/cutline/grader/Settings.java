package cutline.grader;

import cutline.grader.traffic.Round;
import java.time.Duration;
import java.util.List;

/**
 * How to grade a bank.
 *
 * @param branch the shell command for a branch, with {@code {name}}, {@code {port}} and perhaps
 *     {@code {interval}}
 * @param controller the shell command for the controller, with {@code {total}} and {@code {file}}
 * @param rounds the rounds to run, at least one
 * @param timeout the longest time for the branches to start, and then for a round
 * @param orderedChannels whether {@code channel_state} must have the order of {@code InitBranch}
 */
public record Settings(
    String branch,
    String controller,
    List<Round> rounds,
    Duration timeout,
    boolean orderedChannels) {

  boolean takesInterval() {
    return branch.contains("{interval}");
  }

  Settings withoutInterval() {
    return new Settings(
        branch.replace("{interval}", ""), controller, rounds, timeout, orderedChannels);
  }
}
