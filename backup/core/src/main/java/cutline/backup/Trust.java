package cutline.backup;

/** Whose backups to accept. This matters because a restore runs the SQL in a backup. */
public enum Trust {
  /** Only backups that are signed with this user's key. */
  SIGNED,

  /** Any backup. Choose this only if you trust everyone who can write to its directory. */
  UNSIGNED
}
