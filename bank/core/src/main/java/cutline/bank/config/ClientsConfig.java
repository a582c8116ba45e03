package cutline.bank.config;

import cutline.bank.domain.DurationRange;
import cutline.core.ChannelOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The contents of {@code config.json}, which defines a bank of clients (docs/formats.md).
 *
 * @param interval how often a client decides whether to transfer money
 * @param probability the probability of a transfer at each decision
 * @param tls the directory that holds the clients' certificate directories, relative to {@code
 *     config.json}
 */
public record ClientsConfig(
    List<Entry> clients,
    Duration interval,
    double probability,
    DurationRange delay,
    long maxAmount,
    OptionalLong seed,
    Optional<ChannelOrder> order,
    Optional<String> tls) {

  public record Entry(Member member, long balance) {}

  /** Returns the client with this id. {@code file} is for the error message. */
  public Member member(String id, Path file) throws ConfigurationException {
    List<Member> members = clients.stream().map(Entry::member).toList();
    for (Member member : members) {
      if (member.name().equals(id)) {
        return member;
      }
    }
    List<String> ids = members.stream().map(Member::name).toList();
    throw new ConfigurationException(
        "%s: no client %s%s; the clients are %s"
            .formatted(
                file,
                id,
                DidYouMean.closest(id, ids).map(" (did you mean %s?)"::formatted).orElse(""),
                String.join(", ", ids)));
  }
}
