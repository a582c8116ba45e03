package cutline.backup.files;

import cutline.backup.model.Configuration;
import cutline.backup.model.Manifest;
import java.util.function.Consumer;

/** A verified backup, where to restore it, and whom to tell about each step. */
public record RestoreJob(
    BackupFiles backup, Manifest manifest, Configuration target, Consumer<String> progress) {}
