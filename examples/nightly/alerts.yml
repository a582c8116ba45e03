# Rules for Prometheus. With several applications, copy the rules that name a directory.
# For the CronJob, use kube_cronjob_status_last_successful_time{cronjob="cutline-backup"} instead.
# It writes no metrics, so only its log reports lost records.
groups:
  - name: cutline
    rules:
      # This also fires if there has never been a backup, or if the metrics are missing.
      - alert: BackupIsMissing
        expr: >
          absent(cutline_backup_last_success_timestamp_seconds{directory="/var/lib/cutline/backups"}
          > time() - 30 * 3600)
        for: 15m
        annotations:
          summary: There is no backup from the last 30 hours.
      - alert: BackupHasFailed
        expr: cutline_backup_last_run_success == 0
        annotations:
          summary: The latest backup has failed. Its log says why.
      # This fires for a day when a loss is new or has grown, so that an old one doesn't alarm forever.
      - alert: RecordsAreLost
        expr: >
          cutline_backup_lost_offsets
          > (cutline_backup_lost_offsets offset 1d or cutline_backup_lost_offsets * 0)
        annotations:
          summary: >-
            Records of topic {{ $labels.topic }} expired before group {{ $labels.group }} read them.
            Older backups may have them. To stop --keep from deleting one, rename its directory.
      # This also fires if no rehearsal has ever run.
      - alert: RehearsalIsMissing
        expr: >
          absent(cutline_rehearsal_last_success_timestamp_seconds{directory="/var/lib/cutline/backups"}
          > time() - 3 * 24 * 3600)
        for: 15m
        annotations:
          summary: No backup has been restored and checked in the last three days.
