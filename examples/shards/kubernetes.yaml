# SPDX-License-Identifier: Apache-2.0
# Searches in 16 pods. The image has the package atomix-simulator, and your system in /system.
# When the Job has ended, run `atomix sim merge /results` in a pod with the same image and volume.
apiVersion: batch/v1
kind: Job
metadata:
  name: search
spec:
  completionMode: Indexed
  completions: 16
  parallelism: 16
  backoffLimitPerIndex: 0  # a shard that finds a bug is not repeated, and does not stop the others
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: shard
          image: your-system
          command: [sh, -c]
          args:
            - >-
              exec atomix sim --system /system/system.toml --search --budget 30m
              --out /results --shard $((JOB_COMPLETION_INDEX + 1))/16
          resources: {requests: {cpu: 1}}
          securityContext: {seccompProfile: {type: Unconfined}}  # for ptrace and personality
          volumeMounts: [{name: results, mountPath: /results}]
      volumes:
        - name: results
          persistentVolumeClaim: {claimName: search-results}  # ReadWriteMany
