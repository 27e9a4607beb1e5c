# kubectl apply -k scheduler/cmd/kube-scheduler
# A change of config.yaml renames the ConfigMap, which restarts the scheduler.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- deploy.yaml
# Not named as the lease: kustomize would rename that too in the Role.
configMapGenerator:
- name: preemption-scheduler-config
  namespace: kube-system
  files:
  - config.yaml
patches:
- target: {kind: Deployment}
  patch: |
    - op: replace
      path: /spec/template/spec/volumes/0/configMap/name
      value: preemption-scheduler-config
    # For a small cluster. No limit: memory grows with the pods, and a killed scheduler is an outage.
    - op: add
      path: /spec/template/spec/containers/0/resources
      value: {requests: {cpu: 100m, memory: 256Mi}}
images:
- name: registry.example.com/preemption-scheduler
  newName: registry.example.com/preemption-scheduler # yours
  newTag: 1.37.4
