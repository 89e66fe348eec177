# There is no registry, so the pod uses the Python of its host. STORE_NAMESPACE is replaced.
apiVersion: v1
kind: Pod
metadata: {name: STORE_NAMESPACE}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 0
  containers:
    - name: jobs
      image: localhost/pause:1
      command: [/usr/bin/python3, /login/jobs.py, run]
      env:
        - {name: STORE, value: STORE_NAMESPACE}
      resources:
        requests: {cpu: 250m}
      volumeMounts:
        - {name: login, mountPath: /login}
        - {name: host, mountPath: /usr, readOnly: true}
        - {name: host, subPath: lib, mountPath: /lib, readOnly: true}
        - {name: host, subPath: lib64, mountPath: /lib64, readOnly: true}
  volumes:
    - {name: login, secret: {secretName: STORE_NAMESPACE}}
    - {name: host, hostPath: {path: /usr}}
