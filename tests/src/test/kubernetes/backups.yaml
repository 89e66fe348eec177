backups: {to: /backups}
extraVolumes:
  - {name: backups, persistentVolumeClaim: {claimName: backups}}
extraVolumeMounts:
  - {name: backups, mountPath: /backups}
