# This needs a PersistentVolumeClaim named cutline-backups, and a secret:
#   kubectl create secret generic cutline --from-file=backup.json --from-file=key \
#     --from-file=pgpass --from-file=kafka-password
apiVersion: batch/v1
kind: CronJob
metadata:
  name: cutline-backup
spec:
  schedule: "0 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 21600
      template:
        spec:
          restartPolicy: Never
          securityContext: {runAsUser: 1000, fsGroup: 1000}
          containers:
            - name: backup
              # Build this from backup/cli/Containerfile, and push it to your registry.
              image: cutline-backup
              command: [sh, -ec]
              # pg_dump ignores a password file that its group can read, so it gets a private copy.
              args:
                - |
                  install -m 600 /etc/cutline/pgpass "$PGPASSFILE"
                  exec cutline-backup take --config /etc/cutline/backup.json --to /backups --keep 14
              env:
                - {name: CUTLINE_KEY, value: /etc/cutline/key}
                - {name: PGPASSFILE, value: /tmp/pgpass}
              resources:
                limits: {memory: 1Gi}
              volumeMounts:
                - {name: secrets, mountPath: /etc/cutline, readOnly: true}
                - {name: backups, mountPath: /backups}
          volumes:
            - name: secrets
              secret: {secretName: cutline, defaultMode: 0440}
            - name: backups
              persistentVolumeClaim: {claimName: cutline-backups}
