package cutline.bank.config;

import cutline.bank.domain.DurationRange;
import cutline.core.ChannelOrder;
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
    List<Client> clients,
    Duration interval,
    double probability,
    DurationRange delay,
    long maxAmount,
    OptionalLong seed,
    Optional<ChannelOrder> order,
    Optional<String> tls) {

  public record Client(Member member, long balance) {}
}
