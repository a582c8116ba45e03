package cutline.bank.member;

import cutline.runtime.network.Identity;
import java.util.EnumSet;
import java.util.Locale;

/**
 * What the owner of a certificate may do. Each role includes the permissions of the roles before
 * it.
 */
public enum Role {
  /** May see everything. Every certificate issued by the bank has this role. */
  VIEW,
  /** May start and pause transfers, and take snapshots. */
  OPERATE,
  /** May create a bank and restore snapshots. */
  ADMINISTER;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  boolean isHeldBy(Identity identity) {
    return EnumSet.range(this, ADMINISTER).stream()
        .anyMatch(role -> identity.roles().contains(role.word()));
  }
}
