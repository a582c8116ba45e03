# Rules for Prometheus. With several applications, copy the rules that name a directory.
# For the CronJob, use kube_cronjob_status_last_successful_time{cronjob="cutline-backup"} instead.
# It writes no metrics, so only its log reports lost records.
groups:
  - name: cutline
    rules:
      # This also fires if there has never been a backup, if the metrics are missing, or if a wrong
      # clock has dated the backup in the future.
      - alert: BackupIsMissing
        expr: >
          absent(cutline_backup_last_success_timestamp_seconds{directory="/var/lib/cutline/backups"}
          > time() - 30 * 3600 < time() + 300)
        for: 15m
        annotations:
          summary: There is no complete backup from the last 30 hours.
      - alert: BackupHasFailed
        expr: cutline_backup_last_run_success == 0
        annotations:
          summary: The latest backup has failed. Its log says why.
      # This fires for about a day after each new loss, so that an old one doesn't alarm forever.
      - alert: RecordsAreLost
        expr: >
          cutline_backup_new_loss or (cutline_backup_lost_offsets
          unless cutline_backup_lost_offsets == last_over_time(cutline_backup_lost_offsets[30d] offset 1d))
        annotations:
          summary: >-
            The newest backup lacks records of topic {{ $labels.topic }}
            {{- with $labels.group }} that group {{ . }} hasn't read{{ end }}.
            If you need them, rename the backup before it, unless the log says that --keep has spared that.
      # This also fires if no rehearsal has ever run.
      - alert: RehearsalIsMissing
        expr: >
          absent(cutline_rehearsal_last_success_timestamp_seconds{directory="/var/lib/cutline/backups"}
          > time() - 3 * 24 * 3600 < time() + 300)
        for: 15m
        annotations:
          summary: No backup has been restored and checked in the last three days.
