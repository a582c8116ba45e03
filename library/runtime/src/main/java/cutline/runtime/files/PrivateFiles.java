package cutline.runtime.files;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps other users out of files and directories.
 *
 * <p>On Unix, a private file gives access only to its owner. On Windows, it also gives access to
 * the accounts that control the user's home directory: usually the user, the system and the
 * administrators. Some file systems, such as SMB shares and Windows drives in WSL, have fixed
 * permissions, so their files can't be made private.
 */
public final class PrivateFiles {

  private static final Set<PosixFilePermission> DIRECTORY =
      PosixFilePermissions.fromString("rwx------");
  private static final Set<PosixFilePermission> FILE = PosixFilePermissions.fromString("rw-------");

  /** The paths that a warning has already named. */
  private static final Set<Path> WARNED = ConcurrentHashMap.newKeySet();

  private PrivateFiles() {}

  /** Creates a private directory and its missing parents. Doesn't change an existing directory. */
  public static void createDirectories(Path directory) throws IOException {
    if (isPosix(directory)) {
      Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(DIRECTORY));
    } else if (!Files.isDirectory(directory)) {
      tryRestrict(Files.createDirectories(directory));
    }
  }

  /**
   * Makes a file or directory private, or logs a warning if its file system has fixed permissions.
   *
   * @throws IOException if the permissions can't be changed for another reason
   */
  public static void restrict(Path path) throws IOException {
    if (tryRestrict(path)) {
      return;
    }
    if (!hasFixedPermissions(
        Files.isDirectory(path) ? path : path.toRealPath().resolveSibling(""))) {
      throw new IOException(path + " belongs to another user");
    }
    warn(path);
  }

  /** Makes a file or directory private, and returns {@code false} if that is impossible. */
  public static boolean tryRestrict(Path path) throws IOException {
    try {
      if (isPosix(path)) {
        Files.setPosixFilePermissions(path, Files.isDirectory(path) ? DIRECTORY : FILE);
      } else {
        acl(path).setAcl(trusted(path).stream().map(PrivateFiles::fullAccess).toList());
      }
    } catch (FileSystemException e) {
      // Some file systems refuse the change, and others ignore it. Only the result matters.
    }
    return !isExposed(path);
  }

  /**
   * Checks that other users have no access to a secret file. If its file system has fixed
   * permissions, the user can't correct them, so this method only logs a warning.
   *
   * @throws IOException if other users have access; the message says what to do
   */
  public static void requirePrivate(Path file) throws IOException {
    if (!isExposed(file) || WARNED.contains(file)) {
      return;
    }
    if (!hasFixedPermissions(file.toRealPath().resolveSibling(""))) {
      throw new IOException(
          "other users have access to it; "
              + (isPosix(file)
                  ? "run `chmod 600` on it"
                  : "remove their access under Properties > Security"));
    }
    warn(file);
  }

  /**
   * Returns whether a file is exposed, or would be if it were created, and nobody can change that.
   */
  public static boolean staysExposed(Path file) throws IOException {
    if (Files.exists(file)) {
      return isExposed(file) && hasFixedPermissions(file.toRealPath().resolveSibling(""));
    }
    Path directory = file.toAbsolutePath();
    while (!Files.exists(directory) && directory.getParent() != null) {
      directory = directory.getParent();
    }
    return hasFixedPermissions(directory);
  }

  /**
   * Returns whether a directory's file system ignores permissions. It finds out with a temporary
   * file.
   */
  private static boolean hasFixedPermissions(Path directory) throws IOException {
    Path probe;
    try {
      probe = Files.createTempFile(directory, ".", ".probe");
    } catch (FileSystemException e) {
      return false; // We can't tell, so assume that the user can fix the permissions.
    }
    try {
      // A temporary file is created private, so if it is exposed, the file system ignores
      // permissions. We don't follow links, because another user could fake that result with one.
      return isPosix(probe)
          ? Files.isRegularFile(probe, NOFOLLOW_LINKS) && isExposed(probe)
          : !tryRestrict(probe);
    } finally {
      Files.delete(probe);
    }
  }

  private static void warn(Path path) {
    if (WARNED.add(path)) {
      System.getLogger("cutline.runtime").log(System.Logger.Level.WARNING, cannotRestrict(path));
    }
  }

  /** Returns the warning for a path that can't be made private. */
  public static String cannotRestrict(Path path) {
    return ("other users may have access to %s, and its permissions can't be changed;"
            + " if you share this machine, keep it on another file system")
        .formatted(path);
  }

  /** Returns whether other users have access to a file or directory. */
  public static boolean isExposed(Path path) throws IOException {
    return isPosix(path)
        ? !DIRECTORY.containsAll(Files.getPosixFilePermissions(path))
        : !trusted(path).containsAll(allowed(path, AclEntryPermission.READ_DATA));
  }

  /**
   * Creates a private directory in a place that all users can write to, or checks the existing one.
   *
   * @throws IOException if another user could control the directory's contents
   */
  public static void claim(Path directory) throws IOException {
    if (!Files.exists(directory, NOFOLLOW_LINKS)) {
      createDirectories(directory);
    }
    String reason = distrustReason(directory);
    if (reason != null) {
      throw new IOException(directory + " " + reason);
    }
  }

  private static @Nullable String distrustReason(Path directory) throws IOException {
    if (!Files.isDirectory(directory, NOFOLLOW_LINKS)) {
      return "is not a directory";
    }
    boolean isPosix = isPosix(directory);
    UserPrincipal owner = Files.getOwner(directory, NOFOLLOW_LINKS);
    // On Windows, the administrators own what the user creates in an elevated terminal.
    if (!owner.equals(user()) && (isPosix || !ownersOfHome().contains(owner))) {
      return "belongs to " + owner.getName();
    }
    boolean isWritable =
        isPosix
            ? Files.getPosixFilePermissions(directory, NOFOLLOW_LINKS).stream()
                .anyMatch(
                    EnumSet.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE)
                        ::contains)
            : !trusted(directory).containsAll(allowed(directory, AclEntryPermission.WRITE_DATA));
    return isWritable ? "is writable by other users" : null;
  }

  /**
   * Returns the path in the temporary directory that consists of the prefix and this user's name.
   * Call {@link #claim} before you use it.
   */
  public static Path temporary(String prefix) throws IOException {
    String name = isNameless() ? user().getName() : System.getProperty("user.name", "");
    return Path.of(
            System.getProperty("java.io.tmpdir", ""), prefix + name.replaceAll("[^\\w.-]", "_"))
        .toAbsolutePath();
  }

  /** Returns whether this user has no entry in {@code /etc/passwd}, as in some containers. */
  public static boolean isNameless() {
    return "?".equals(System.getProperty("user.name"));
  }

  /** Returns the owner of a new file, because the JDK can't return the current user directly. */
  private static UserPrincipal user() throws IOException {
    Path mine = Files.createTempFile("cutline", ".user");
    try {
      return Files.getOwner(mine);
    } finally {
      Files.delete(mine);
    }
  }

  static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Returns the Windows accounts that may have access to a private file. */
  private static List<UserPrincipal> trusted(Path path) throws IOException {
    List<UserPrincipal> trusted = new ArrayList<>(ownersOfHome());
    trusted.add(Files.getOwner(path));
    return trusted;
  }

  private static List<UserPrincipal> ownersOfHome() throws IOException {
    return allowed(Path.of(System.getProperty("user.home")), AclEntryPermission.WRITE_ACL);
  }

  private static List<UserPrincipal> allowed(Path path, AclEntryPermission permission)
      throws IOException {
    return acl(path).getAcl().stream()
        .filter(entry -> entry.type() == AclEntryType.ALLOW)
        .filter(entry -> !entry.flags().contains(AclEntryFlag.INHERIT_ONLY))
        .filter(entry -> entry.permissions().contains(permission))
        .map(AclEntry::principal)
        .toList();
  }

  private static AclEntry fullAccess(UserPrincipal principal) {
    return AclEntry.newBuilder()
        .setType(AclEntryType.ALLOW)
        .setPrincipal(principal)
        .setPermissions(EnumSet.allOf(AclEntryPermission.class))
        .setFlags(AclEntryFlag.FILE_INHERIT, AclEntryFlag.DIRECTORY_INHERIT)
        .build();
  }

  private static AclFileAttributeView acl(Path path) {
    return Files.getFileAttributeView(path, AclFileAttributeView.class);
  }
}
